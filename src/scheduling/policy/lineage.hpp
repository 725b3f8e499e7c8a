// Lineage: the names under which rules reach a pool: its own, and those of the pools that it was derived from.
//
// So a rule about "a100" also holds for the pool "a100-2" that Hansa split off from it. A rule that names "a100-2" but
// not "a100" singles the derived pool out, and then takes the place of the rules that the pool only inherits.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/resources.hpp"

namespace hansa {

// A Lineage does not copy the names that it is given, so they must outlive it.
class Lineage {
 public:
  Lineage(std::string_view name, std::span<const std::string> derived_from) : name_(name), earlier_(derived_from) {}
  explicit Lineage(const Pool& pool) : Lineage(pool.name, pool.derived_from) {}

  // The pool's own name comes first.
  std::size_t size() const { return 1 + earlier_.size(); }
  std::string_view operator[](std::size_t i) const { return i == 0 ? name_ : std::string_view(earlier_[i - 1]); }

  // Whether a pattern matches one of the names. An empty list matches every pool.
  bool is_meant_by(const std::vector<std::string>& patterns) const;
  // Drops the inherited names if `patterns` single out a derived pool. Call it for all active rules before choosing.
  void yield_to(const std::vector<std::string>& patterns);

 private:
  std::string_view name_;
  std::span<const std::string> earlier_;
};

}  // namespace hansa
