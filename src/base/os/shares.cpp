#include "src/base/os/shares.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <tuple>
#include <utility>

namespace hansa {
namespace {

constexpr std::uint64_t site_percent = 75, person_percent = 75;

// Rounds up, so that the last free unit can still be taken.
std::uint64_t percent_of(std::uint64_t amount, std::uint64_t percent) {
  return amount / 100 * percent + (amount % 100 * percent + 99) / 100;
}

std::uint64_t left_of(std::uint64_t amount, std::uint64_t taken) {
  return amount - std::min(amount, taken);
}

}  // namespace

template <class... Names>
struct ShareHoldings {
  using Key = std::tuple<Names...>;

  std::uint64_t of(const Key& key) const {
    const auto found = amounts.find(key);
    return found == amounts.end() ? 0 : found->second;
  }
  void add(const Key& key, std::int64_t change) {
    if ((amounts[key] += static_cast<std::uint64_t>(change)) == 0) amounts.erase(key);
  }

  std::map<Key, std::uint64_t> amounts;
};

struct Shares::Counts {
  bool has_room(const ShareHolder& holder, std::uint64_t amount) const {
    if (amount > limits.total - of_all) return false;
    if (!holder.is_operator) return has_room_for_user(holder, amount);
    return !limits.limits_operators || operators.of({holder.party}) + amount <= limits.per_party;
  }

  bool has_room_for_user(const ShareHolder& holder, std::uint64_t amount) const {
    const auto of_site = sites.of({holder.site});
    const auto of_party = parties.of({holder.site, holder.party});
    const auto of_person = people.of({holder.site, holder.party, holder.person});
    auto most = left_of(limits.total - limits.reserve, of_users - of_site);
    if (!holder.site.empty()) most = std::min(limits.per_site, percent_of(most, site_percent));
    most = std::min(limits.per_party, percent_of(left_of(most, of_site - of_party), limits.percent));
    most = left_of(most, of_party - of_person);
    if (!holder.person.empty() && of_person > 0) most = percent_of(most, person_percent);
    return of_person + amount <= std::min(limits.per_person, most);
  }

  void add(const ShareHolder& holder, std::int64_t change) {
    of_all += static_cast<std::uint64_t>(change);
    if (holder.is_operator) return operators.add({holder.party}, change);
    of_users += static_cast<std::uint64_t>(change);
    sites.add({holder.site}, change);
    parties.add({holder.site, holder.party}, change);
    people.add({holder.site, holder.party, holder.person}, change);
  }

  ShareLimits limits;
  std::mutex mutex;
  std::uint64_t of_all = 0;
  std::uint64_t of_users = 0;
  ShareHoldings<std::string> operators, sites;
  ShareHoldings<std::string, std::string> parties;
  ShareHoldings<std::string, std::string, std::string> people;
};

struct Shares::Taken {
  ~Taken() {
    const std::lock_guard lock(counts->mutex);
    counts->add(holder, -amount);
  }

  std::shared_ptr<Counts> counts;
  ShareHolder holder;
  std::int64_t amount = 0;
};

Shares::Shares(ShareLimits limits) : counts_(std::make_shared<Counts>()) {
  counts_->limits = limits;
}

Share Shares::take(const ShareHolder& holder, std::uint64_t amount) {
  const std::lock_guard lock(counts_->mutex);
  if (!counts_->has_room(holder, amount)) return nullptr;
  auto taken = std::make_shared<Taken>();
  taken->counts = counts_;
  taken->holder = holder;
  taken->amount = static_cast<std::int64_t>(amount);
  counts_->add(holder, taken->amount);
  return taken;
}

ShareHolder Shares::largest_party() const {
  const std::lock_guard lock(counts_->mutex);
  const auto& all = counts_->parties.amounts;
  const auto largest = std::ranges::max_element(all, {}, [](const auto& each) { return each.second; });
  if (largest == all.end()) return {};
  return {.party = std::get<1>(largest->first), .site = std::get<0>(largest->first)};
}

}  // namespace hansa
