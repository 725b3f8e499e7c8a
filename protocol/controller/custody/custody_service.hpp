// CustodyService: the jobs of lost origins. It hands them over to a custodian, and gathers them if this site is one.
//
// A custodian never places an adopted job. It shows the job, fetches its results, and submits a new job of its own if
// an operator asks for a rerun. Each site's operator decides whether that site hands anything over.
#pragma once

#include <optional>
#include <set>
#include <utility>

#include "hansa/types/api.hpp"
#include "protocol/copies/custodian.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class CustodyService {
 public:
  // `store` is this site's own. The other references must outlive this object.
  CustodyService(SiteName self, const StoreId& store, const Membership& membership, const Host& host, Shelf& shelf,
                 Custodian& custodian)
      : self_(std::move(self)),
        store_(store),
        membership_(membership),
        host_(host),
        shelf_(shelf),
        custodian_(custodian) {}

  // --- Operators' commands.
  ApiReply adopt(Now now, const Caller& caller, const ActOnSite& call, Effects& out);
  ApiReply entrust(Now now, const Caller& caller, const ActOnSite& call, Effects& out);

  // --- Handing over to a custodian.
  void step(Now now, const SiteName& from, const AskCustody& m, Effects& out);
  void step(Now now, const SiteName& from, const AskPayload& m, Effects& out);

  // --- Gathering as a custodian.
  void step(Now now, const SiteName& from, const CustodyReport& m, Effects& out);
  void result_home(Now now, const OutputsHome& event, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return custodian_.deadline(); }

 private:
  bool may_hand_over(const SiteName& origin, const SiteName& to) const;
  void hand_over_runs(CustodyReport& report) const;
  void hand_over_copies(CustodyReport& report) const;
  void gather(Now now, const SiteName& from, const SiteName& origin, const CustodyRun& told, Effects& out);
  void pull_result(const JobCopy& copy, Effects& out);

  SiteName self_;
  StoreId store_;
  const Membership& membership_;
  const Host& host_;
  Shelf& shelf_;
  Custodian& custodian_;
  std::set<RunKey> results_under_way_;             // results of adopted jobs that are being fetched
  std::set<std::pair<SiteName, SiteName>> asked_;  // refused AskCustody requests, as (asking site, lost origin)
};

}  // namespace hansa
