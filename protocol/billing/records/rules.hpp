// The rules that billing's invariants rest on. The explorer takes each out in turn, and must then find a violation
// (tests/model/whole). It does so by linking its own definition of the function below.
#pragma once

#include <cstdint>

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

bool keeps(MoneyRule which);

}  // namespace hansa::billing
