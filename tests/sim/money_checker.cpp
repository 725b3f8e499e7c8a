// MoneyChecker: what must hold at every moment.
#include "tests/sim/money_checker.hpp"

#include <algorithm>

#include "protocol/billing/records/proof.hpp"
#include "src/simulator/engine/event_text.hpp"

namespace hansa::sim {
namespace {

template <class T>
std::optional<T> read_as(const billing::Table<T>& table, const PutDocument& document) {
  if (!document.name.starts_with(table.prefix) || document.bytes.empty()) return std::nullopt;
  return *billing::from_bytes<T>(document.bytes);
}

double millionths_for(const Terms& terms, Duration time) {
  return static_cast<double>(terms.price.amount.millionths) * static_cast<double>(terms.units) / 1e6 *
         hansa::seconds(time) / 3600;
}

}  // namespace

Amount unpaid_by(const SiteName& origin, const Disk& host) {
  Amount unpaid;
  for (const auto& [id, rows] : host.charges().lists()) {
    for (const auto& row : rows) unpaid += row->origin == origin ? row->charge.value.amount : Amount{};
  }
  for (const auto& bill : billing::bill_table.load(host.documents())) {
    const auto& text = bill.text.value;
    const auto paid = billing::sum_of(bill, BillActKind::payment);
    if (text.list.origin == origin) unpaid -= !paid.is_zero() && paid == rounded_to_cents(text.sum) ? text.sum : paid;
  }
  return unpaid;
}

Amount booked_to_budget(const Disk& disk) {
  Amount sum;
  for (const auto& [id, rows] : disk.charges().lists()) {
    for (const auto& row : rows) sum += row->budget.empty() ? Amount{} : row->booked.amount;
  }
  return sum;
}

void MoneyChecker::expect(bool holds, int invariant, const RunKey& run, std::string_view otherwise) {
  if (!holds) verdict_.broken("money " + std::to_string(invariant) + ": " + brief(run) + " " + std::string(otherwise));
}

void MoneyChecker::disk_lost(const SiteName& site, DiskLoss how) {
  auto& facts = sites_[site];
  ++facts.losses;
  facts.was_wiped = facts.was_wiped || how == DiskLoss::wiped;
  facts.was_rolled_back = facts.was_rolled_back || how == DiskLoss::rolled_back;
}

void MoneyChecker::durable(const SiteName& at, const StoreRecord& record) {
  if (const auto* document = std::get_if<PutDocument>(&record)) on(at, *document);
  if (const auto* run = std::get_if<PutRun>(&record)) on(at, run->record);
  if (const auto* charge = std::get_if<PutCharge>(&record)) on(at, *charge->row);
}

// --- Budgets

void MoneyChecker::on(const SiteName& at, const PutDocument& document) {
  if (const auto kept = read_as(billing::budget_table, document); kept && kept->exists())
    sites_[at].allowance = kept->budget.monthly + kept->budget.overdraft;
  if (const auto entry = read_as(billing::entry_table, document)) sites_[at].entries[entry->reference] = entry->amount;
  if (const auto reservation = read_as(billing::reservation_table, document)) on(at, *reservation);
  if (const auto prefix = billing::reservation_table.prefix;
      document.bytes.empty() && document.name.starts_with(prefix))
    check_moves(at, document.name.substr(prefix.size()));
}

void MoneyChecker::on(const SiteName& at, const billing::Reservation& reservation) {
  if (reservation.host.empty()) return;
  auto& run = runs_[reservation.run];
  if (run.agreed) {
    run.written_off = run.written_off || reservation.amount.is_zero();
    ++seen_[reservation.amount.is_zero() ? "money: written off" : "money: set aside again after a restore"];
    return;
  }
  run.agreed = reservation.agreement;
  const auto most = millionths_for(run.agreed->terms, run.agreed->terms.time_limit);
  expect(static_cast<double>(reservation.amount.millionths) > most - 1, 2, reservation.run, "has too little set aside");
  if (!run.agreed->budget.empty() && most > 0) check_budget(at, reservation.run);
}

// By what the origin's disk knows.
void MoneyChecker::check_budget(const SiteName& origin, const RunKey& awarded) {
  const auto& disk = disk_of(origin);
  auto left = sites_[origin].allowance - booked_to_budget(disk);
  for (const auto& entry : billing::entry_table.load(disk.documents())) left += entry.amount;
  for (const auto& each : billing::reservation_table.load(disk.documents())) {
    if (!each.agreement.budget.empty()) left -= each.amount;
  }
  expect(left >= Amount{}, 1, awarded, "is awarded beyond its budget");
  ++seen_["money: awards under a budget"];
}

// By what really ran, even if the origin has forgotten it. A site with an empty disk does not know that it must ask.
void MoneyChecker::started(const RunKey& key) {
  auto& run = runs_[key];
  run.started = federation_.timeline().now();
  const auto& origin = sites_[run.origin];
  auto left = origin.allowance;
  for (const auto& [reference, amount] : origin.entries) left += amount;
  for (const auto& [other_key, other] : runs_) {
    if (other.origin != run.origin || !other.started || !other.agreed || other.agreed->budget.empty()) continue;
    if (other.written_off || is_lost(other) || is_lied_about(other)) continue;
    left -= other.cost.value_or(other.agreed->terms.most());
  }
  expect(left >= Amount{} || origin.was_wiped, 1, key, "starts, and the runs of its budget may cost more than it has");
}

void MoneyChecker::leaves(const SiteName& from, const Send& send) {
  if (const auto* charges = std::get_if<Charges>(&send.message)) check_sent(from, *charges);
  const auto* award = std::get_if<Award>(&send.message);
  if (award == nullptr) return;
  for (const auto& task : award->tasks)
    expect(runs_[task.run].agreed == *task.agreement, 2, task.run, "is awarded on terms that are not on disk");
}

void MoneyChecker::check_moves(const SiteName& origin, const std::string& released) {
  const auto& disk = disk_of(origin);
  for (const auto& next : billing::reservation_table.load(disk.documents())) {
    const RunKey before{next.run.job, Epoch{next.run.epoch.value - 1}};
    if (!next.host.empty() || file_name(before) != released) continue;
    if (runs_[before].started || before.job.store != disk.id()) continue;
    expect(next.amount >= next.agreement.terms.most(), 9, before, "moves, and its money is free for other jobs");
    ++seen_["money: moves under a budget"];
  }
}

// --- Credit

void MoneyChecker::on(const SiteName& at, const RunRecord& record) {
  auto& run = runs_[record.key];
  // One that was taken up must have its charge, unless the lost disk had it.
  if (record.spared && !record.unconfirmed && record.state == RunState::started && !run.cost && !run.written_off)
    run.host_losses = sites_[at].losses;
  if (!run.host.empty()) return;
  run.origin = record.origin;
  run.host = at;
  run.host_losses = sites_[at].losses;
  if (record.origin == at) {
    if (record.request->home->budget.empty()) run.agreed = *record.agreement;
  } else if (sites_[at].credit_limit && record.agreement->terms.rental.empty()) {
    check_credit(at, record);
  }
}

void MoneyChecker::check_credit(const SiteName& host, const RunRecord& accepted) {
  auto owed = unpaid_by(accepted.origin, disk_of(host));
  for (const auto& [key, run] : disk_of(host).runs()) {
    if (run.origin == accepted.origin && run.state <= RunState::started) owed += run.agreement->terms.most();
  }
  expect(owed <= *sites_[host].credit_limit, 8, accepted.key, "is accepted beyond the credit limit");
  ++seen_["money: accepted under a credit limit"];
}

// --- Charges

void MoneyChecker::on(const SiteName& at, const ChargeRow& row) {
  const auto& charge = row.charge.value;
  const auto [first, is_new] = charges_.try_emplace(charge.id, row.charge.bytes);
  expect(first->second == row.charge.bytes || sites_[row.host].was_rolled_back, 6, charge.run,
         "has a charge under the number of another");
  expect(disk_of(at).charges().lists().at(charge.id.list).size() == charge.id.number, 6, charge.run, "follows a gap");
  if (row.kind == ListKind::sealed || is_rented_day(charge.run)) return;
  auto& run = runs_[charge.run];
  if (is_new) ++seen_["money: charges for " + std::string(billing::word_of(charge.cause))];
  if (!charge.is_of_a_run()) {
    if (is_new && run.cost && charge.text != "charged again after a restore")
      *run.cost += std::min(charge.amount, Amount{});
    return;
  }
  if (!run.started || !run.ended) return expect(false, 3, charge.run, "is charged, and has not run");
  if (!run.agreed) return expect(false, 2, charge.run, "ran on terms that are not on its origin's disk");
  expect(!is_new || !run.cost || is_lost(run), 3, charge.run, "is charged twice");
  if (!run.cost) run.cost = charge.amount;
  check_time(charge, run);
  if (at == run.origin) check_booked(row, run);
}

void MoneyChecker::check_sent(const SiteName& from, const Charges& message) {
  if (message.charges.empty()) return;
  const auto last = billing::from_bytes<SignedCharge>(*message.charges.back())->value;
  expect(!disk_of(from).charges().range(last.id, 1).empty(), 6, last.run, "has a charge sent that a crash can change");
}

void MoneyChecker::check_time(const Charge& charge, const RunFacts& run) {
  const auto billed = hansa::seconds(charge.billed_time);
  const auto ran = hansa::seconds(std::min(*run.ended - *run.started, run.agreed->terms.time_limit));
  expect(billed <= ran * 1.001 + 1, 5, charge.run, "is billed for longer than it ran");
  if (charge.cause == ChargeCause::exit || charge.cause == ChargeCause::time_limit)
    expect(billed >= ran * 0.999 - 1, 5, charge.run, "is billed for less time than it ran");
  if (charge.cause == ChargeCause::node_failure && !run.agreed->terms.loan.exists())
    expect(charge.amount.is_zero(), 5, charge.run, "is billed, although its node failed before any checkpoint");
}

void MoneyChecker::check_booked(const ChargeRow& row, const RunFacts& run) {
  const auto& charge = row.charge.value;
  const auto due = millionths_for(run.agreed->terms, std::min(charge.billed_time, run.agreed->terms.time_limit));
  const auto booked = static_cast<double>(row.booked.amount.millionths);
  expect(booked < due + 1, 4, charge.run, "is booked beyond its terms");
  if (row.fault != ChargeFault::none) ++seen_["money: objected as " + std::string(billing::word_of(row.fault))];
  if (is_lied_about(run) || (is_lost(run) && row.fault == ChargeFault::not_awarded)) return;
  if (is_lost(run) && row.fault == ChargeFault::charged_twice) return;  // at rest, it must be withdrawn
  expect(booked > due - 1 && row.fault == ChargeFault::none && row.budget == run.agreed->budget, 3, charge.run,
         "has a true charge that is not booked to its budget");
}

}  // namespace hansa::sim
