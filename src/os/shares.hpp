// Shares: counts what each user holds of something that all users need, such as memory or connections.
//
// A user gets a share at most, and all users together leave a reserve. Operators may take whatever is free.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

namespace hansa {

struct ShareHolder {
  std::string user;
  bool is_operator = false;
};

struct ShareLimits {
  std::uint64_t total = 0;
  std::uint64_t per_user = 0;
  std::uint64_t reserve = 0;    // of the total, for operators
  std::uint64_t percent = 100;  // a user also holds no more than this part of what the other users leave
};

// Users share `amount`, and operators have an eighth more. At 50 percent the first greedy user gets a half and the next
// a quarter, so that a small request finds room beside several of them.
constexpr ShareLimits shared_by_users(std::uint64_t amount, std::uint64_t percent = 50) {
  return {.total = amount + amount / 8, .per_user = amount, .reserve = amount / 8, .percent = percent};
}

// What was taken. Its last copy gives it back, on any thread, and may outlive the Shares.
using Share = std::shared_ptr<const void>;

// Any thread.
class Shares {
 public:
  explicit Shares(ShareLimits limits);

  // Null when the amount would pass a limit.
  [[nodiscard]] Share take(const ShareHolder& holder, std::uint64_t amount = 1);

 private:
  struct Counts;
  struct Taken;
  std::shared_ptr<Counts> counts_;
};

}  // namespace hansa
