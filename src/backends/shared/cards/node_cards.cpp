#include "src/backends/shared/cards/node_cards.hpp"

#include "messages/cards.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

constexpr std::int64_t avoided_us = 300'000'000;
constexpr std::int64_t blamed_us = EarlyFailures::remembered_for.count() * 1'000;

std::vector<std::string> ids_of_cards(const Cards& cards) {
  std::vector<std::string> ids;
  for (const auto& card : cards) {
    if (!card.id.empty()) ids.push_back(card.id);
  }
  return ids;
}

}  // namespace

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
  const std::chrono::milliseconds age = std::chrono::seconds(report.use.latest.at_s);
  if (age <= EarlyFailures::soon) return;
  streaks_.worked(report.node, ids_of_cards(report.cards), {wall_ms() - age.count()}, {wall_ms()});
  if (!failed_.empty()) blame();
}

void NodeCards::count(const RunKey& run, const std::string& user, const UseReport& report, const Outcome& outcome) {
  constexpr std::size_t failed_cards_max = 20'000;
  const std::lock_guard lock(mutex_);
  const bool has_failed = streaks_.ended({run, user, outcome, report.node, ids_of_cards(report.cards)});
  for (const auto& card : report.cards) {
    const std::pair key(report.node, card.id);
    if (outcome.state == FinalState::completed && failed_.contains(key) && !failed_.at(key).is_blamed)
      failed_.erase(key);
    if (!has_failed || (failed_.size() >= failed_cards_max && !failed_.contains(key))) continue;
    auto state = state_of(card, report.pool, report.node);
    state.fault = {ReasonCode::card_fails_jobs_in_cluster, {{"card", name_of(card)}, {"node", report.node}}};
    failed_[key] = {std::move(state), boottime_us()};
  }
  blame();
}

void NodeCards::blame() {
  std::erase_if(failed_,
                [now_us = boottime_us()](const auto& each) { return each.second.last_us + blamed_us <= now_us; });
  for (auto& [key, failed] : failed_) failed.is_blamed = false;
  for (const auto& streak : streaks_.streaks({wall_ms()})) {
    const auto failed = failed_.find({streak.node, streak.id});
    if (failed != failed_.end()) failed->second.is_blamed = streak.neighbour_works;
  }
}

void NodeCards::hear_ended(const RunKey& run, const UseReport& report) {
  const std::lock_guard lock(mutex_);
  running_.erase(run);
  std::erase_if(faults_, [now_us = boottime_us()](const auto& each) { return each.second.until_us <= now_us; });
  for (const auto& card : report.cards) {
    if (card.fault != CardFault::none)
      faults_[{report.node, card.id}] = {state_of(card, report.pool, report.node), boottime_us() + avoided_us};
  }
}

std::vector<CardState> NodeCards::all() const {
  std::map<std::pair<std::string, std::string>, CardState> by_id;
  const std::lock_guard lock(mutex_);
  for (const auto& [run, cards] : running_) {
    for (const auto& card : cards) by_id.try_emplace({card.node, card.id}, card).first->second.runs.push_back(run);
  }
  for (const auto& [key, failed] : failed_) {
    if (failed.is_blamed && failed.last_us + blamed_us > boottime_us())
      by_id.try_emplace(key, failed.card).first->second.fault = failed.card.fault;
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
  for (const auto& [key, failed] : failed_) {
    const auto until_us = failed.last_us + avoided_us;
    if (failed.is_blamed && until_us > boottime_us()) nodes[key.first] = std::max(nodes[key.first], until_us);
  }
  return nodes;
}

}  // namespace hansa
