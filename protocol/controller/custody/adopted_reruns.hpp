// AdoptedReruns: runs an adopted job again, as a new job of this site.
//
// The job's payload is fetched from its last host, whose operator must have agreed to the adoption.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_lookup.hpp"
#include "protocol/controller/api/job_submission.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class AdoptedReruns {
 public:
  // The arguments that are passed by reference must outlive this object.
  AdoptedReruns(SiteName self, const Membership& membership, const Shelf& shelf, const JobLookup& jobs,
                JobSubmission& submission)
      : self_(std::move(self)), membership_(membership), shelf_(shelf), jobs_(jobs), submission_(submission) {}

  void ask(Now now, Ticket ticket, const Caller& caller, const ActOnJob& call, Effects& out);
  void step(Now now, const SiteName& from, const PayloadTold& m, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return waits_.next(); }

 private:
  struct Request {
    Ticket ticket;
    std::string user;
    std::string idempotency_key;
  };

  std::optional<Error> why_not(const Caller& caller, const JobCopy& copy) const;
  ApiReply submit(Now now, const JobCopy& copy, const Request& request, const PayloadTold& told, Effects& out);

  SiteName self_;
  const Membership& membership_;
  const Shelf& shelf_;
  const JobLookup& jobs_;
  JobSubmission& submission_;
  std::map<RunKey, std::vector<Request>> requests_;  // reruns that wait for their payload
  Timers<RunKey> waits_;
};

}  // namespace hansa
