#include "src/backends/slurm/measured_cards.hpp"

#include <algorithm>
#include <sstream>

#include "src/backends/shared/cards/card_settings.hpp"

namespace hansa {

static constexpr const char* measured_cards_file = ".cards";

MeasuredCards::MeasuredCards(std::string runs_folder) : folder_(std::move(runs_folder)) {
  std::istringstream lines(read_file_at(open_folder(folder_).get(), measured_cards_file).value_or(""));
  CardFacts facts;
  for (std::string pool, node; lines >> pool >> node >> facts.memory_mib >> facts.cuda;) facts_[{pool, node}] = facts;
}

bool MeasuredCards::learn(const UseReport& report, const SlurmPools& pools) {
  const auto* pool = pools.find(report.pool);
  if (report.cards.empty() || pool == nullptr || std::ranges::count(pool->nodes, report.node) == 0) return false;
  CardFacts facts{.cuda = report.cuda};
  for (const auto& card : report.cards) add_card({.memory_mib = card.memory_mib}, facts);
  auto& known = facts_[{report.pool, report.node}];
  if (facts.memory_mib == 0) facts.memory_mib = known.memory_mib;
  if (std::exchange(known, facts) == facts) return false;
  std::ostringstream lines;
  for (const auto& [key, each] : facts_)
    lines << key.first << ' ' << key.second << ' ' << each.memory_mib << ' ' << each.cuda << '\n';
  write_file_at(open_folder(folder_).get(), measured_cards_file, lines.str(), 0600);
  return true;
}

SlurmPools MeasuredCards::added_to(SlurmPools pools, const BackendSettings& settings) const {
  for (auto& pool : pools.pools) {
    const auto* of_slurm = pools.find(pool.name);
    if (!pool.has_accelerators() || of_slurm == nullptr) continue;
    pool.card = {};
    for (const auto& node : of_slurm->nodes) {
      if (const auto known = facts_.find({pool.name, node}); known != facts_.end()) add_card(known->second, pool.card);
    }
    const auto declared = std::ranges::find(pools.declared, pool.name, &Pool::name);
    if (declared != pools.declared.end() && declared->card.memory_mib > 0)
      pool.card.memory_mib = declared->card.memory_mib;
  }
  announce_cuda(settings, pools.pools, pools.labels);
  return pools;
}

}  // namespace hansa
