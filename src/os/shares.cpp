#include "src/os/shares.hpp"

#include <algorithm>
#include <map>
#include <mutex>

namespace hansa {

// Rounded up, so that the last one can be taken.
static std::uint64_t percent_of(std::uint64_t amount, std::uint64_t percent) {
  return amount / 100 * percent + (amount % 100 * percent + 99) / 100;
}

struct Shares::Counts {
  bool has_room(const ShareHolder& holder, std::uint64_t amount) const {
    if (amount > limits.total - of_all) return false;
    if (holder.is_operator) return true;
    const auto own = by_user.find(holder.user);
    const auto held = own == by_user.end() ? 0 : own->second;
    if (of_users + amount + limits.reserve > limits.total) return false;
    const auto left = limits.total - limits.reserve - (of_users - held);
    return held + amount <= std::min(limits.per_user, percent_of(left, limits.percent));
  }

  ShareLimits limits;
  std::mutex mutex;
  std::uint64_t of_all = 0;
  std::uint64_t of_users = 0;
  std::map<std::string, std::uint64_t> by_user;
};

struct Shares::Taken {
  ~Taken() {
    const std::lock_guard lock(counts->mutex);
    counts->of_all -= amount;
    if (holder.is_operator) return;
    counts->of_users -= amount;
    const auto own = counts->by_user.find(holder.user);
    if (own != counts->by_user.end() && (own->second -= amount) == 0) counts->by_user.erase(own);
  }

  std::shared_ptr<Counts> counts;
  ShareHolder holder;
  std::uint64_t amount = 0;
};

Shares::Shares(ShareLimits limits) : counts_(std::make_shared<Counts>()) {
  counts_->limits = limits;
}

Share Shares::take(const ShareHolder& holder, std::uint64_t amount) {
  const std::lock_guard lock(counts_->mutex);
  if (!counts_->has_room(holder, amount)) return nullptr;
  counts_->of_all += amount;
  if (!holder.is_operator) {
    counts_->of_users += amount;
    counts_->by_user[holder.user] += amount;
  }
  auto taken = std::make_shared<Taken>();
  taken->counts = counts_;
  taken->holder = holder;
  taken->amount = amount;
  return taken;
}

}  // namespace hansa
