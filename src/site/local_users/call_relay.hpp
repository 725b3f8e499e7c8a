// CallRelay: takes the requests of running jobs to the API of their origins.
//
// A run's wrapper leaves each request as a file (node/shim/run_socket.hpp), with the run's secret. The host checks the
// secret and forwards the request. The origin checks that the run is at that host, and answers with the rights of a job
// (src/gateway/routing/rights.hpp).
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>

#include "src/backends/shared/disk/run_folders.hpp"
#include "src/base/os/adapter.hpp"
#include "src/base/os/event_loop.hpp"
#include "src/base/os/fd.hpp"
#include "src/site/local_users/call_shares.hpp"
#include "src/site/local_users/local_accounts.hpp"
#include "src/site/requests/run_index.hpp"

namespace hansa {

class CallRelay final : public staging::RunCalls {
 public:
  // Answers an HTTP request, from any thread.
  using Serve = std::function<void(Caller, std::string request, std::function<void(std::string response)>)>;

  // With `other_machines`, runs write their requests on other machines, which inotify does not report.
  CallRelay(SiteName self, RunFolders folders, bool other_machines, RunIndex& runs, staging::BulkSender& sender,
            AdapterHost& adapters);

  // A job at one of `trusted_hosts` may act on all jobs of its user. "*" stands for every site.
  void start(Serve serve, const std::vector<std::string>& trusted_hosts);
  void stop() { watcher_.stop(); }

  void on_get(const SiteName& from, ApiGet get) override;
  void on_data(const SiteName& from, ApiData data) override;

 private:
  // A request that awaits its answer. Its file is not kept open, so that one user's calls can't use up all descriptors.
  struct Call {
    std::string file;
    uid_t owner = 0;
    Share share;
    SiteName origin;
    std::chrono::steady_clock::time_point until;
    bool is_behind_centre = false;  // `origin` is the centre
  };
  void look_soon();
  void look();
  void take(const Fd& file, const std::string& name, uid_t owner);
  void answer(const Call& call, const std::string& response) const;
  void drop_abandoned_calls();
  void give_up_late_calls();
  CallFrom place_of(const SiteName& host) const;
  void reply(const SiteName& to, ApiData data);

  const SiteName self_;
  const RunFolders folders_;
  RunIndex& runs_;
  staging::BulkSender& sender_;
  std::set<std::string> seen_;  // the files seen at the last scan; only the adapter's thread uses this
  const Fd changes_;            // inotify
  std::atomic<bool> is_look_due_ = false;

  std::mutex mutex_;
  Serve serve_;
  std::set<std::string> trusted_hosts_;
  std::map<std::uint64_t, Call> calls_;
  CallShares as_host_;
  CallShares as_origin_;
  Adapter<> adapter_;
  EventLoop watcher_{"call watch"};
};

}  // namespace hansa
