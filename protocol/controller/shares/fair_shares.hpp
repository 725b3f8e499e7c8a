// FairShares: who has used how much, and whose runs therefore go first.
//
// Accounts form a tree. At its top a host compares its own budgets and users and each other origin, by what it measured
// itself. Two accounts of one origin are compared by their usage at all sites. For guests that is what their origin
// reports, plus what they have used here since; so an origin can reorder only its own runs.
//
// Contract: docs/operators/shares.md.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "hansa/planner.hpp"
#include "hansa/policy.hpp"
#include "hansa/types/api.hpp"
#include "protocol/controller/shares/usage_meter.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class FairShares final : public ShareOrder {
 public:
  // Beyond this limit, further budgets and users of an origin share one account.
  static constexpr std::size_t accounts_per_origin_max = 16'384;

  // `policy` is null where there is none.
  FairShares(SiteName self, std::shared_ptr<const Policy> policy)
      : self_(std::move(self)), policy_(std::move(policy)) {}

  void set_policy(std::shared_ptr<const Policy> policy);
  // When shares are disabled, usage is still counted, but this site sends hosts no ranking of its jobs.
  void set_enabled(bool enabled) { enabled_ = enabled; }

  // --- Owners. An account is opened for each new one.
  ShareId owner_of(const SiteName& origin, const JobRequest& request);
  ShareId own(const JobRequest& request) { return owner_of(self_, request); }
  // Takes in the usage figures that an origin sends with a call or an award. Returns the job's owner.
  ShareId hear(Instant now, const SiteName& origin, const JobRequest& request, const ShareClaim& claim);
  // The usage figures that this site sends with a call or an award for its own job.
  Shared<ShareClaim> claim_for(Instant now, const JobRequest& request);

  // --- Usage. follow() counts a run or a job that has changed. Pass a null pointer when it is gone.
  void follow(Instant now, const RunKey& key, const Host::Run* run);
  void follow(Instant now, const JobId& id, const Origin::Job* job);

  bool goes_before(ShareId first, ShareId second, Instant now) const override;

  // --- The journal and the API (share_records.cpp).
  void restore(Now now, const std::map<std::string, std::string>& stored);
  // Saves the accounts now and then, but only with a commit that is made anyway.
  void keep_if_due(Now now, Effects& out);
  void keep(Now now, Effects& out);
  ShareList list(Instant now, const Caller& caller) const;

 private:
  struct Account {
    ShareName name;
    Account* parent = nullptr;  // null at the top
    double weight = 1;
    UsageMeter here{};
    UsageMeter everywhere{};
  };
  struct Running {
    ShareId owner = 0;
    double cores = 0;
    Instant since;
  };

  ShareId open(const ShareName& name);
  Account& account(ShareId id) { return accounts_[id - 1]; }
  void weigh(Account& account) const;
  void count(Instant now, const Running& run, bool is_here, bool starts);
  ShareView view_of(Instant now, const Account& account) const;

  SiteName self_;
  std::shared_ptr<const Policy> policy_;
  std::deque<Account> accounts_;  // by id, from 1
  std::map<ShareName, ShareId> ids_;
  std::map<SiteName, std::size_t> counts_;
  std::map<RunKey, Running> runs_here_;
  std::map<JobId, Running> jobs_away_;
  bool enabled_ = true;
  Instant kept_at_{};
  bool has_news_ = false;  // a run has ended since kept_at_
};

}  // namespace hansa
