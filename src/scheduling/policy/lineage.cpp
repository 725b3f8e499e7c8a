#include "src/scheduling/policy/lineage.hpp"

#include "src/scheduling/policy/matching.hpp"

namespace hansa {

bool Lineage::is_meant_by(const std::vector<std::string>& patterns) const {
  for (std::size_t i = 0; i < size(); ++i) {
    if (is_meant(patterns, (*this)[i])) return true;
  }
  return false;
}

void Lineage::yield_to(const std::vector<std::string>& patterns) {
  for (std::size_t i = 0; i < earlier_.size(); ++i) {
    if (is_meant(patterns, (*this)[i]) && !is_meant(patterns, earlier_[i])) earlier_ = earlier_.first(i);
  }
}

}  // namespace hansa
