#include "protocol/controller/shares/fair_shares.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/utf8.hpp"
#include "protocol/billing/records/voucher_rules.hpp"

namespace hansa {
namespace {

// Account names come from peers, so their length is limited.
constexpr std::size_t share_name_bytes_max = 256;

ShareFigures within_limits(const ShareFigures& told) {
  const auto within = [](double value, double least, double most) {
    return value >= least ? std::min(value, most) : least;
  };
  return {within(told.weight, weight_min, weight_max), within(told.usage, 0, 1e18), within(told.spread, 0, 1)};
}

// An organisation can create budgets at will, so all of them count as its main budget: more budgets gain it nothing.
ShareName name_of(const SiteName& origin, const std::string& budget, const std::string& user) {
  if (const auto organisation = organisation_id_of(user); !organisation.empty())
    return {origin, billing::budget_of(organisation, billing::main_budget), user};
  return {origin, cut_to_bytes(budget, share_name_bytes_max),
          user.empty() ? "?" : cut_to_bytes(user, share_name_bytes_max)};
}

// The origins behind a centre take the place of its budgets, so that they share its turns evenly.
const std::string& group_of(const JobRequest& request, const std::string& budget) {
  return request.route->exists() ? request.route->owner : budget;
}

}  // namespace

// --- Accounts -------------------------------------------------------------------------------------------------------

ShareId FairShares::open(const ShareName& name) {
  if (const auto known = ids_.find(name); known != ids_.end()) return known->second;
  const ShareName others{name.origin, "", "*"}, origin{name.origin, "", ""};
  if (name != others && name != origin && counts_[name.origin] >= accounts_per_origin_max) return open(others);
  ++counts_[name.origin];
  Account* parent = nullptr;
  if (!name.budget.empty() && !name.user.empty()) {
    parent = &account(open({name.origin, name.budget, ""}));
  } else if (name != origin && name.origin != self_) {
    parent = &account(open(origin));
  }
  weigh(accounts_.emplace_back(Account{.name = name, .parent = parent}));
  return ids_[name] = static_cast<ShareId>(accounts_.size());
}

// Sets the weight from the policy. Another origin's budgets and users keep the weights that their origin reports.
void FairShares::weigh(Account& account) const {
  const auto weight = [&](ShareKind kind, std::string_view name) {
    return policy_ ? policy_->weight_of(kind, name) : 1;
  };
  const auto& [origin, budget, user] = account.name;
  if (origin == self_) {
    account.weight = user.empty() ? weight(ShareKind::budget, budget) : weight(ShareKind::user, user);
  } else if (account.parent == nullptr) {
    account.weight = weight(ShareKind::site, origin.value);
  }
}

void FairShares::set_policy(std::shared_ptr<const Policy> policy) {
  policy_ = std::move(policy);
  for (auto& each : accounts_) weigh(each);
}

ShareId FairShares::owner_of(const SiteName& origin, const JobRequest& request) {
  return open(
      name_of(origin, group_of(request, request.home->budget), origin == self_ ? person_of(request) : request.user));
}

ShareId FairShares::hear(Instant now, const SiteName& origin, const JobRequest& request, const ShareClaim& claim) {
  const auto id = open(name_of(origin, group_of(request, claim.budget), request.user));
  const auto take = [&](Account& told_of, const ShareFigures& told) {
    told_of.weight = told.weight;
    told_of.everywhere.raise(now, told);
  };
  auto& user = account(id);
  take(user, within_limits(claim.user));
  if (!user.name.budget.empty()) take(*user.parent, within_limits(claim.of_budget));
  return id;
}

Shared<ShareClaim> FairShares::claim_for(Instant now, const JobRequest& request) {
  const auto& user = account(own(request));
  ShareClaim claim{.user = user.everywhere.figures(now, user.weight), .budget = user.name.budget, .of_budget = {}};
  if (!enabled_) return ShareClaim{.user = {}, .budget = claim.budget, .of_budget = {}};
  if (user.parent != nullptr) claim.of_budget = user.parent->everywhere.figures(now, user.parent->weight);
  return claim;
}

// --- Usage ----------------------------------------------------------------------------------------------------------

void FairShares::count(Instant now, const Running& run, bool is_here, bool starts) {
  const auto change = [&](UsageMeter& meter) {
    starts ? meter.start(now, run.cores) : meter.stop(now, run.cores, now - run.since);
  };
  for (auto* each = &account(run.owner); each != nullptr; each = each->parent) {
    change(each->everywhere);
    if (is_here) change(each->here);
  }
  has_news_ = has_news_ || !starts;
}

// Usage counts from a run's real start: a run that waits in the batch system's queue uses nothing.
void FairShares::follow(Instant now, const RunKey& key, const Host::Run* run) {
  const bool runs = run != nullptr && run->record.state == RunState::started && Host::occupies(*run);
  if (runs == runs_here_.contains(key)) return;
  if (!runs) return count(now, runs_here_.extract(key).mapped(), true, false);
  const auto& allocation = *run->record.allocation;
  const Running running{owner_of(run->record.origin, *run->record.request),
                        cores_counted(allocation.nodes.size(), allocation.per_node), now};
  count(now, runs_here_[key] = running, true, true);
}

// A run at another site is counted by its request, because the origin does not know its allocation.
void FairShares::follow(Instant now, const JobId& id, const Origin::Job* job) {
  const auto* delegated = job != nullptr ? std::get_if<Delegated>(&job->record.state) : nullptr;
  const bool runs = delegated != nullptr && delegated->started && delegated->host != self_;
  if (runs == jobs_away_.contains(id)) return;
  if (!runs) return count(now, jobs_away_.extract(id).mapped(), false, false);
  const auto& request = *job->record.request;
  const Running running{own(request), cores_counted(request.resources.nodes, request.resources.per_node), now};
  count(now, jobs_away_[id] = running, false, true);
}

// --- Order ----------------------------------------------------------------------------------------------------------

// Two owners are compared at the level where their paths from the top of the account tree diverge.
bool FairShares::goes_before(ShareId first, ShareId second, Instant now) const {
  if (!enabled_ || first == second || first == 0 || second == 0) return false;
  const auto below = [](const Account* from, const Account* top) {
    while (from->parent != top && from->parent != nullptr) from = from->parent;
    return from;
  };
  const Account *one = nullptr, *other = nullptr;
  for (const Account* top = nullptr; one == other; top = one) {
    one = below(&accounts_[first - 1], top);
    other = below(&accounts_[second - 1], top);
    if (one == other && (one == &accounts_[first - 1] || one == &accounts_[second - 1])) return false;
  }
  const bool of_one_origin = one->parent != nullptr || one->name.origin == other->name.origin;
  const auto meter = of_one_origin ? &Account::everywhere : &Account::here;
  return has_clearly_used_less((one->*meter).figures(now, one->weight), (other->*meter).figures(now, other->weight));
}

}  // namespace hansa
