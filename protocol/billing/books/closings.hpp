// Closings: the months whose statements are final, by organisation. Later charges go into a later statement (B35c).
#pragma once

#include <map>
#include <string>

#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class Closings {
 public:
  void restore(const Documents& documents) {
    for (const auto& closing : closing_table.load(documents)) all_[closing.organisation][closing.month] = closing;
  }
  void put(const StatementClosing& closing, Effects& out) {
    if (all_[closing.organisation].emplace(closing.month, closing).second)
      closing_table.put(closing.organisation + "/" + format_month(closing.month), closing, out);
  }

  const std::map<Month, StatementClosing>& of(const std::string& organisation) const {
    static const std::map<Month, StatementClosing> none;
    return all_.contains(organisation) ? all_.at(organisation) : none;
  }
  // The first open month if `month` is closed, else 0.
  Month late_month(const std::string& organisation, Month month) const {
    const auto& closed = of(organisation);
    return closed.empty() || closed.rbegin()->first < month ? 0 : closed.rbegin()->first + 1;
  }

 private:
  std::map<std::string, std::map<Month, StatementClosing>> all_;
};

}  // namespace hansa::billing
