// ReadingBudget: the memory that reading one request may take, which is twenty times its size plus a base.
//
// A few bytes can stand for much: "{}," becomes a hundred bytes, and "1-100000" 400 KB. So a text's cost is estimated
// before it is parsed, and each job is counted before the next is read. A part of the budget is set aside for the body
// itself, for copies of its texts, and for the one job that is being read.
#pragma once

#include <cstddef>
#include <string_view>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

class ReadingBudget {
 public:
  ReadingBudget(std::size_t body_bytes, std::size_t base_bytes);

  // Fails if parsing this JSON text would exceed the budget. The previously parsed text must have been freed.
  Status admit_json(std::string_view text);
  // Fails if parsing this TOML text, a policy, would exceed the budget.
  Status admit_toml(std::string_view text);
  // Counts a job that stays in memory until the request is answered, in a list that has room for it.
  Status keep(const Submission& job);

 private:
  Status check() const;

  std::size_t bytes_max_;
  std::size_t json_bytes_ = 0;
  std::size_t kept_bytes_ = 0;
};

}  // namespace hansa::gateway
