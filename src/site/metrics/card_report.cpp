#include "src/site/metrics/card_report.hpp"

#include <algorithm>
#include <cstring>
#include <fstream>
#include <iomanip>
#include <sstream>

#include "messages/cards.hpp"
#include "messages/site_files.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/node/accelerators/vendors.hpp"
#include "src/site/metrics/metric_text.hpp"

namespace hansa {

// Reports a pool whose cards are all broken, or all unmeasured. Cards in others' use or in MIG mode are not broken.
static void add_state_of(const Pool& pool, const std::vector<CardState>& cards, std::vector<Reason>& found) {
  const auto holds_for_all = [&](bool (*holds)(const CardState&)) {
    return std::ranges::all_of(cards, [&](const auto& card) { return card.pool != pool.name || holds(card); });
  };
  const auto is_broken = [](const CardState& card) {
    return card.fault.code == ReasonCode::card_lost || card.fault.code == ReasonCode::card_has_errors ||
           card.fault.code == ReasonCode::card_fails_jobs;
  };
  if (holds_for_all(is_broken)) {
    found.push_back({ReasonCode::pool_has_no_healthy_card, {{"pool", pool.name}}});
  } else if (vendor_of(pool.model).interface != CardInterface::none &&
             holds_for_all([](const CardState& card) { return card.use == CardSample(); })) {
    found.push_back({ReasonCode::cards_not_measured, {{"pool", pool.name}}});
  }
}

CardReport::CardReport(const Backend& backend, std::vector<Pool> declared, const std::string& state_folder)
    : backend_(backend), declared_(std::move(declared)), path_(state_folder + "/checks") {
  std::ifstream file(path_);
  for (std::string pool, result; file >> std::quoted(pool) >> result;) has_passed_[pool] = result == "passed";
}

std::vector<Pool> CardReport::pools() const {
  auto pools = backend_.abilities().pools;
  return pools.empty() ? declared_ : pools;
}

Status CardReport::note_check(const std::string& pool, bool has_passed) {
  if (std::ranges::count(pools(), pool, &Pool::name) == 0)
    return not_found({ReasonCode::check_names_no_pool, {{"pool", pool}}});
  const std::lock_guard lock(mutex_);
  has_passed_[pool] = has_passed;
  std::ostringstream text;
  for (const auto& [name, passed] : has_passed_) text << std::quoted(name) << (passed ? " passed\n" : " failed\n");
  if (replace_file(path_, text.str(), {})) return success();
  return internal_error({ReasonCode::site_file_not_written, {{"path", path_}, {"error", std::strerror(errno)}}});
}

// A pool with simulated accelerators has no cards, so it is not reported as never checked.
void CardReport::add_problems(WallTime now, std::vector<SiteProblem>& problems) {
  const auto cards = backend_.cards();
  const bool has_own_queue = backend_.abilities().has_own_queue;
  std::vector<Reason> found;
  for (const auto& card : cards) {
    const bool names_next_step =
        card.fault.code == ReasonCode::card_fails_jobs || card.fault.code == ReasonCode::card_fails_jobs_in_cluster;
    if (!card.fault.empty())
      found.push_back(names_next_step ? card.fault : quoting(ReasonCode::card_takes_no_jobs, "why", card.fault));
  }
  const std::lock_guard lock(mutex_);
  for (const auto& pool : pools()) {
    const bool has_cards =
        pool.has_accelerators() && (has_own_queue || std::ranges::count(cards, pool.name, &CardState::pool) > 0);
    if (has_cards && !has_own_queue) add_state_of(pool, cards, found);
    const auto check = has_passed_.find(pool.name);
    if (check == has_passed_.end() ? has_cards : !check->second)
      found.push_back({check == has_passed_.end() ? ReasonCode::pool_never_checked : ReasonCode::pool_failed_check,
                       {{"pool", pool.name}}});
  }
  const auto before = std::exchange(since_, {});
  for (const auto& what : found) {
    const auto text = to_text(what);
    problems.push_back({.what = what,
                        .since = since_[text] = before.contains(text) ? before.at(text) : now,
                        .is_warning = what.code != ReasonCode::pool_has_no_healthy_card});
  }
}

std::string CardReport::metrics() const {
  const auto cards = backend_.cards();
  if (cards.empty()) return {};
  MetricText out;
  const auto add = [&](const char* name, const char* help, double (*figure)(const CardState&)) {
    out.gauge(std::string("hansa_accelerator_") + name, help);
    for (const auto& card : cards) {
      if (figure(card) >= 0)
        out.sample({{"pool", card.pool}, {"node", card.node}, {"number", std::to_string(card.number)}, {"id", card.id}},
                   figure(card));
    }
  };
  add("faulty", "1 while the accelerator takes no jobs.",
      [](const auto& card) { return card.fault.empty() ? 0. : 1.; });
  add("has_job", "1 while a job has the accelerator.", [](const auto& card) { return card.has_job ? 1. : 0.; });
  add("load_ratio", "The share of the time in which it computed.",
      [](const auto& card) { return card.use.load_percent / 100.; });
  add("memory_used_bytes", "Its memory that is in use.",
      [](const auto& card) { return card.use.memory_mib * 1'048'576.; });
  add("memory_bytes", "All of its memory.", [](const auto& card) {
    return card.memory_total_mib > 0 ? static_cast<double>(card.memory_total_mib << 20) : -1.;
  });
  return out.text();
}

}  // namespace hansa
