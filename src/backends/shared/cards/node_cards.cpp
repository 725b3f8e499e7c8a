#include "src/backends/shared/cards/node_cards.hpp"

#include "src/backends/shared/run/run_files.hpp"

namespace hansa {

CardState state_of(const Card& card, const std::string& pool, const std::string& node) {
  return {pool, node, card.number, card.id, card.product, card.memory_mib, card.use, false, why_faulty(card, node)};
}

void NodeCards::hear_running(const RunKey& run, const UseReport& report) {
  if (report.cards.empty()) return;
  std::vector<CardState> cards;
  const std::lock_guard lock(mutex_);
  for (const auto& card : report.cards) {
    cards.push_back(state_of(card, report.pool, report.node));
    cards.back().has_job = true;
    if (card.fault == CardFault::none) faults_.erase({report.node, card.id});
  }
  running_[run] = std::move(cards);
}

void NodeCards::hear_ended(const RunKey& run, const UseReport& report) {
  constexpr std::int64_t avoided_us = 300'000'000;
  const std::lock_guard lock(mutex_);
  running_.erase(run);
  std::erase_if(faults_, [now_us = boottime_us()](const auto& each) { return each.second.until_us <= now_us; });
  for (const auto& card : report.cards) {
    if (card.fault != CardFault::none)
      faults_[{report.node, card.id}] = {state_of(card, report.pool, report.node), boottime_us() + avoided_us};
  }
}

// Each once, although jobs may share a card.
std::vector<CardState> NodeCards::all() const {
  std::map<std::pair<std::string, std::string>, CardState> by_id;
  const std::lock_guard lock(mutex_);
  for (const auto& [run, cards] : running_) {
    for (const auto& card : cards) by_id.try_emplace({card.node, card.id}, card).first->second.runs.push_back(run);
  }
  for (const auto& [key, fault] : faults_) {
    if (fault.until_us > boottime_us()) by_id[key] = fault.card;
  }
  std::vector<CardState> cards;
  for (auto& [key, card] : by_id) cards.push_back(std::move(card));
  return cards;
}

std::map<std::string, std::int64_t> NodeCards::avoided_nodes() const {
  std::map<std::string, std::int64_t> nodes;
  const std::lock_guard lock(mutex_);
  for (const auto& [key, fault] : faults_) {
    if (fault.until_us > boottime_us()) nodes[key.first] = std::max(nodes[key.first], fault.until_us);
  }
  return nodes;
}

}  // namespace hansa
