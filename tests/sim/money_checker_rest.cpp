// MoneyChecker: what must hold at rest.
#include "tests/sim/money_checker.hpp"

#include <algorithm>

#include "protocol/billing/records/proof.hpp"
#include "src/simulator/engine/event_text.hpp"
#include "src/simulator/engine/fake_signatures.hpp"

namespace hansa::sim {

std::vector<ChargeRow> lines_of_run(const Disk& disk, const SiteName& origin, const RunKey& run) {
  auto rows = disk.charges().of_job({origin, run.job.number, run.job.task});
  std::erase_if(rows, [&](const ChargeRow& row) { return row.charge.value.run != run; });
  return rows;
}

namespace {

std::vector<std::string_view> lines_of_list(const Disk& disk, const ListId& id) {
  std::vector<std::string_view> lines;
  if (!disk.charges().lists().contains(id)) return lines;
  for (const auto& row : disk.charges().lists().at(id)) lines.emplace_back(row->charge.bytes);
  return lines;
}

std::vector<Bill> bills_of_list(const Disk& disk, const ListId& id) {
  const auto prefix = std::string(billing::bill_table.prefix) + to_hex(id);
  return billing::Table<Bill>{prefix}.load(disk.documents());
}

Amount charged_by_its_budget(const Disk& disk) {
  Amount sum;
  for (const auto& budget : billing::budget_table.load(disk.documents())) {
    for (const auto& [month, use] : budget.months) sum += use.charged;
  }
  return sum;
}

}  // namespace

std::vector<std::string> MoneyChecker::unrest() {
  Findings found;
  for (const auto& [key, run] : runs_) {
    if (run.started) count_charges(key, run, found);
    if (run.started && run.passed_as) balance(key, run, found);
  }
  for (const auto& site : federation_.sites()) {
    const auto& disk = site->disk();
    for (const auto& record : billing::list_table.load(disk.documents())) compare_copies(site->name(), record, found);
    for (const auto& each : billing::reservation_table.load(disk.documents()))
      found.push_back("money 7: " + site->name().value + " keeps money aside for " + brief(each.run));
    if (charged_by_its_budget(disk) != booked_to_budget(disk))
      found.push_back("money 1: the balance at " + site->name().value + " does not follow from its charges");
    find_sealed(site->name(), found);
  }
  return found;
}

void MoneyChecker::count_charges(const RunKey& key, const RunFacts& run, Findings& found) {
  for (const auto& at : {run.host, run.origin}) {
    std::map<ChargeRef, Amount> sums;  // of each charge with its corrections
    Amount booked;
    for (const auto& row : lines_of_run(disk_of(at), run.origin, key)) {
      const auto& line = row.charge.value;
      sums[line.is_of_a_run() ? line.id : line.corrects] += line.amount;
      booked += row.booked.amount;
    }
    auto count = sums.size();
    if (is_lost(run)) count -= std::erase_if(sums, [](const auto& sum) { return sum.second.is_zero(); });
    if (count > 1 || (count == 0 && !is_lost(run)))
      found.push_back("money 3: " + brief(key) + " has " + std::to_string(count) + " charges at " + at.value);
    if (at == run.origin && run.agreed && (booked < Amount{} || booked > run.agreed->terms.most()))
      found.push_back("money 4: " + brief(key) + " is corrected beyond its terms");
  }
}

// A host that lost its disk may have closed two bills over one charge. That must be reported.
void MoneyChecker::compare_copies(const SiteName& at, const billing::ListRecord& record, Findings& found) {
  const auto& list = record.list;
  if (!list.is_at_both_sites()) return;
  const auto id = billing::id_of(list, FakeSignatures(at.value));
  const auto &host = disk_of(list.host), &origin = disk_of(list.origin);
  const auto differ = [&](const std::string& what) {
    found.push_back("money 7: the " + what + " of " + list.host.value + " for " + list.origin.value + " differ");
  };
  if (lines_of_list(host, id) != lines_of_list(origin, id))
    differ(list.kind == ListKind::sealed ? "sealed copies" : "charges");
  if (record.forked.known() ? sites_[list.host].losses == 0 : bills_of_list(host, id) != bills_of_list(origin, id))
    differ("bills");
}

// What a holder has given back counts again.
void MoneyChecker::find_sealed(const SiteName& at, Findings& found) {
  if (sites_[at].losses == 0) return;
  const auto& disk = disk_of(at);
  const FakeSignatures key(at.value);
  const auto entries = billing::entry_table.load(disk.documents());
  const auto is_back = [&](const billing::OwnRecord& own) {
    if (const auto* row = std::get_if<ChargeRow>(&own.content))
      return !lines_of_run(disk, at, row->charge.value.run).empty();
    const auto* entry = std::get_if<BudgetEntry>(&own.content);
    return entry == nullptr || std::find(entries.begin(), entries.end(), *entry) != entries.end();
  };
  for (const auto& [id, rows] : disk.charges().lists()) {
    for (const auto& row : rows) {
      const auto bytes = key.unseal(row->charge.value.text);
      if (bytes && !is_back(*billing::from_bytes<billing::OwnRecord>(*bytes)))
        found.push_back("money 7: " + at.value + " has not booked a sealed copy");
    }
  }
}

}  // namespace hansa::sim
