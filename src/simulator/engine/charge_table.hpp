#pragma once

#include <map>
#include <memory>
#include <vector>

#include "hansa/ports/charge_reader.hpp"

namespace hansa::sim {

class ChargeTable final : public ChargeLookup {
 public:
  using Row = std::shared_ptr<const ChargeRow>;

  void put(const Row& row) {
    const auto& charge = row->charge.value;
    lists_[charge.id.list].push_back(row);
    if (row->kind != ListKind::sealed)
      by_job_.emplace(JobName{row->origin, charge.run.job.number, charge.run.job.task}, row);
  }
  const std::map<ListId, std::vector<Row>>& lists() const { return lists_; }

  std::vector<ChargeRow> range(const ChargeRef& first, std::size_t count) const override {
    std::vector<ChargeRow> rows;
    const auto list = lists_.find(first.list);
    if (list == lists_.end()) return rows;
    for (auto i = first.number - 1; i < list->second.size() && rows.size() < count; ++i)
      rows.push_back(*list->second[i]);
    return rows;
  }
  std::vector<ChargeRow> of_job(const JobName& job) const override {
    std::vector<ChargeRow> rows;
    for (auto [at, end] = by_job_.equal_range(job); at != end; ++at) rows.push_back(*at->second);
    return rows;
  }

 private:
  std::map<ListId, std::vector<Row>> lists_;
  std::multimap<JobName, Row> by_job_;
};

}  // namespace hansa::sim
