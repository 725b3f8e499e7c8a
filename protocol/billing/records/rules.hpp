// The rules that billing's invariants rest on. The explorer takes each out in turn, and must then find a violation
// (tests/model/whole). In every other build they are constants.
#pragma once

#include <cstdint>
#include <optional>

namespace hansa::billing {

enum class MoneyRule : std::uint8_t {
  set_aside_counts,
  award_is_recorded,
  lost_lease_is_charged,
  only_started_runs_are_charged,
  terms_bound_the_charge,
  measured_time_is_billed,
  charges_wait_for_disk,
  greeting_compares_lists,
  silent_ends_are_asked_for,
  restore_awaits_hosts,
  credit_counts_live_runs,
  spared_run_is_charged_once,
  move_keeps_money,
  offers_hold_their_nodes,
  rented_nodes_are_closed,
  restore_awaits_renters,
};

#ifdef HANSA_PLANTED_MONEY_FAULTS
inline std::optional<MoneyRule> money_rule_taken_out;
inline bool keeps(MoneyRule which) {
  return money_rule_taken_out != which;
}
#else
constexpr bool keeps(MoneyRule) {
  return true;
}
#endif

}  // namespace hansa::billing
