// Shares: counts what each holder has of something that all users need, such as memory or connections.
//
// Each level of the key (share_holder.hpp) leaves room for the others on that level:
// - A site holds at most three quarters of what the other sites leave.
// - A party holds at most `percent` of what the other parties leave of their site's part.
// - A person holds at most three quarters of what colleagues leave of their party's part. A person's first request may
//   take all of it, so that a large request can succeed.
//
// All users together leave a reserve for operators.
#pragma once

#include <cstdint>
#include <memory>

#include "src/base/os/share_holder.hpp"

namespace hansa {

struct ShareLimits {
  std::uint64_t total = 0;
  std::uint64_t per_site = UINT64_MAX;
  std::uint64_t per_party = UINT64_MAX;
  std::uint64_t per_person = UINT64_MAX;
  std::uint64_t reserve = 0;  // the part of `total` that only operators may take
  std::uint64_t percent = 100;
  bool limits_operators = false;  // true: `per_party` also limits operators; false: they may take whatever is free
};

// Users share `amount`, and operators have an eighth more. At 50 percent the first greedy party gets a half and the
// next a quarter, so that a small request finds room beside several of them.
constexpr ShareLimits shared_by_users(std::uint64_t amount, std::uint64_t percent = 50) {
  return {.total = amount + amount / 8, .reserve = amount / 8, .percent = percent};
}

// A handle for an amount taken. Destroying its last copy, on any thread, gives it back. It may outlive the Shares.
using Share = std::shared_ptr<const void>;

// Thread-safe.
class Shares {
 public:
  explicit Shares(ShareLimits limits);

  // Returns null if the amount would exceed a limit.
  [[nodiscard]] Share take(const ShareHolder& holder, std::uint64_t amount = 1);
  // The site and name of the party that holds the most. Both are empty when no user holds anything.
  ShareHolder largest_party() const;

 private:
  struct Counts;
  struct Taken;
  std::shared_ptr<Counts> counts_;
};

}  // namespace hansa
