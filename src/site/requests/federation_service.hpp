// What of trust needs the outside: the enrolment server, the way to a sponsor's, key files, and looking whether a route
// is there. Everything else goes to the brain as it is.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "hansa/ports/clock.hpp"
#include "hansa/ports/signatures.hpp"
#include "hansa/types/api.hpp"
#include "src/base/keys/site_keys.hpp"
#include "src/base/os/adapter.hpp"
#include "src/base/os/proxy.hpp"
#include "src/site/enrolment/enrolment_server.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

class FederationService {
 public:
  struct Parts {
    AskController controller;
    const Clock* clock = nullptr;
    const Signatures* signatures = nullptr;
    SiteName site;
    std::string region;
    SiteKeys keys;
    KeyFiles key_files;
    std::string state_folder;
    std::string listen;                  // of the enrolment server; empty: this site can't be enrolled at
    std::vector<std::string> advertise;  // as invitations name it
    std::function<void()> restart;       // the daemon begins anew, with the keys that are on disk then
    Proxies proxies{};
  };
  FederationService(Parts parts, AdapterHost& adapters);
  ~FederationService() { server_.close(); }

  // Invitations that are still out are honoured after a restart.
  void open_for(const std::map<std::string, std::string>& documents);
  void call(const Caller& caller, TrustCall call, std::function<void(ApiReply)> answer);

 private:
  void to_controller(const Caller& caller, TrustCall call, std::function<void(ApiReply)> answer) const;
  void invite(const Caller& caller, Invite call, std::function<void(ApiReply)> answer);
  void join(const Caller& caller, const JoinFederation& call, std::function<void(ApiReply)> answer);
  Result<Enrolled> enrol(const InvitationLine& line, std::uint64_t join_number) const;
  void rotate(const Caller& caller, std::function<void(ApiReply)> answer);
  void check(const Caller& caller, const CheckSite& call, std::function<void(ApiReply)> answer);
  Result<Acknowledged> finish_rotation(const std::string& fresh) const;
  // Runs work that waits for the network or the disk. While one runs, `done` gets an error for any other.
  template <class T>
  void run_errand(std::function<Result<T>()> work, AnswerTo<T> done);

  Parts parts_;
  enrolment::EnrolmentServer server_;
  const std::atomic<bool>& stopping_;
  std::atomic<std::uint64_t> latest_join_ = 0;
  std::atomic<bool> errand_runs_ = false;
  Adapter<> errands_;
};

}  // namespace hansa
