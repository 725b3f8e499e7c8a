#include "protocol/billing/charges/charge_lists.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/health.hpp"
#include "protocol/billing/records/proof.hpp"

namespace hansa::billing {

static bool counts_for_no_job(const ChargeRow& row) {
  return row.kind == ListKind::sealed || row.fault == ChargeFault::not_awarded ||
         row.fault == ChargeFault::charged_twice;
}

void ChargeLists::restore(const Documents& documents) {
  for (const auto& record : list_table.load(documents)) add(id_of(record.list, site_.crypto), record);
}

void ChargeLists::add(const ListId& id, ListRecord record) {
  has_money_ = has_money_ || !record.sum.is_zero() || !record.list.currency.empty();
  by_peer_[peer_key(record.list)].push_back(id);
  lists_.emplace(id, std::move(record));
}

const std::vector<ListId>& ChargeLists::with(const IdentityKey& peer) const {
  static const std::vector<ListId> none;
  const auto found = by_peer_.find(peer);
  return found == by_peer_.end() ? none : found->second;
}

bool ChargeLists::has_room_for(const ChargeList& list) const {
  const auto& ids = with(peer_key(list));
  const auto same_writer = [&](const ListId& id) { return at(id).list.writer() == list.writer(); };
  return std::cmp_less(std::count_if(ids.begin(), ids.end(), same_writer), lists_max);
}

ListId ChargeLists::current(Now now, ChargeList wanted) {
  wanted.store = site_.store;
  auto opened = now.wall;
  for (const auto& id : with(peer_key(wanted))) {
    const auto& record = at(id);
    wanted.opened = record.list.opened;
    if (record.list != wanted) continue;
    if (!record.forked.known() || !has_room_for(wanted)) return id;
    opened = std::max(opened, WallTime{wanted.opened.unix_ms + 1});
  }
  wanted.opened = opened;
  const auto id = id_of(wanted, site_.crypto);
  add(id, {.list = std::move(wanted)});
  return id;
}

bool ChargeLists::admit(const ListId& id, const ChargeList& list) {
  if (!lists_.contains(id) && has_room_for(list)) add(id, {.list = list});
  return lists_.contains(id);
}

ChargeRow ChargeLists::write(Now now, const ListId& id, ChargeRow row, Effects& out) {
  constexpr std::size_t name_bytes_max = 256;
  const auto& record = at(id);
  auto& charge = row.charge.value;
  charge.id = {id, record.count + 1};
  charge.previous = record.last;
  // Bills need ascending times. Runs at their own site get no bill, so their restored charges keep the original time.
  if (record.list.host != record.list.origin || !charge.written.known())
    charge.written = std::max(now.wall, record.last_written);
  for (auto* name : {&charge.job_name, &charge.user, &row.user}) {
    if (name->size() > name_bytes_max) *name = shown_as_utf8(cut_to_bytes(*name, name_bytes_max));
  }
  row.charge.bytes = to_bytes(charge);
  if (record.list.is_at_both_sites()) grown_.insert(id);
  // Skip the signature for a free run in a list that only this site keeps: most runs are such, and nobody checks it.
  if (record.list.is_at_both_sites() || !charge.amount.is_zero())
    row.charge.signature = site_.crypto.sign(charge_kind, row.charge.bytes);
  row.booked.amount = charge.amount;
  return keep(std::move(row), out);
}

ChargeRow ChargeLists::keep(ChargeRow row, Effects& out) {
  const auto& charge = row.charge.value;
  auto& record = lists_.at(charge.id.list);
  invariant(charge.id.number == record.count + 1 && charge.previous == record.last, "a list of charges has no gaps",
            charge.run.job);
  record.count = charge.id.number;
  record.last = site_.crypto.hash(row.charge.bytes);
  record.last_written = charge.written;
  row.list_sum = record.sum += charge.amount;
  row.list_booked = record.booked += row.booked.amount;
  const bool unasked = !charge.is_of_a_run() || row.fault != ChargeFault::none;
  if (!is_own(record.list)) record.acknowledged = record.count;
  if (!is_own(record.list) && unasked) record.unasked_bytes += row.charge.bytes.size();
  row.kind = record.list.kind;
  row.host = record.list.host;
  row.origin = record.list.origin;
  if (row.month == 0) row.month = site_.month_at(charge.written);
  row.booked.currency = standard_currency(site_.or_own(record.list.currency));
  has_money_ = has_money_ || charge.agreement.terms.involves_money() || row.sold_on->exists();
  drop_committed();
  out.persist.emplace_back(PutCharge{recent_.emplace_back(std::make_shared<const ChargeRow>(row))});
  if (row.origin == site_.self && !counts_for_no_job(row)) {
    const bool is_passed_on = is_alias(charge.run.job.store);
    if (is_passed_on && !charge.is_of_a_run()) corrected_aliases_.push_back(charge.run);
    if (!is_passed_on && charge.run.job.task != JobId::no_task) of_own_tasks_.push_back(recent_.back());
  }
  if (!charge.agreement.terms.rental.empty() && !counts_for_no_job(row)) on_rented(row, out);
  list_table.put(to_hex(charge.id.list), record, out);
  return row;
}

// Forgets recent rows that are in the journal. Commits keep their order, so one lookup answers for a whole batch.
void ChargeLists::drop_committed() {
  constexpr std::size_t batch = 32;
  if (site_.journal == nullptr || recent_.size() % batch != 0) return;
  while (!recent_.empty() && !site_.journal->range(recent_[batch - 1]->charge.value.id, 1).empty())
    recent_.erase(recent_.begin(), recent_.begin() + batch);
}

void ChargeLists::acknowledge(const ListId& id, std::uint64_t count, Effects& out) {
  auto& record = lists_.at(id);
  if (std::exchange(record.acknowledged, count) != count) list_table.put(to_hex(id), record, out);
}

void ChargeLists::report_fork(Now now, const ListId& id, Effects& out) {
  auto& record = lists_.at(id);
  if (record.forked.known()) return;
  record.forked = now.wall;
  list_table.put(to_hex(id), record, out);
  out.events.push_back(
      {.kind = "charges_forked", .at = now.wall, .site = peer_of(record.list), .text = to_text(fork_of(record.list))});
}

std::vector<ChargeRow> ChargeLists::range(const ChargeRef& first, std::size_t count) const {
  const bool is_recent =
      std::any_of(recent_.begin(), recent_.end(), [&](const auto& row) { return row->charge.value.id == first; });
  auto rows = is_recent || site_.journal == nullptr ? std::vector<ChargeRow>() : site_.journal->range(first, count);
  for (const auto& row : recent_) {
    if (rows.size() < count && row->charge.value.id == ChargeRef{first.list, first.number + rows.size()})
      rows.push_back(*row);
  }
  return rows;
}

std::optional<ChargeRow> ChargeLists::find(const ChargeRef& charge) const {
  auto rows = range(charge, 1);
  if (rows.empty() || rows.front().charge.value.id != charge) return std::nullopt;
  return std::move(rows.front());
}

std::vector<ChargeRow> ChargeLists::of_job(const SiteName& origin, const JobId& job) const {
  auto rows =
      site_.journal == nullptr ? std::vector<ChargeRow>() : site_.journal->of_job({origin, job.number, job.task});
  for (const auto& row : recent_) {
    const auto& its = row->charge.value.run.job;
    if (its.number != job.number || its.task != job.task || row->origin != origin || row->kind == ListKind::sealed)
      continue;
    const auto same = [&](const ChargeRow& other) { return other.charge.value.id == row->charge.value.id; };
    if (std::none_of(rows.begin(), rows.end(), same)) rows.push_back(*row);
  }
  std::erase_if(rows, counts_for_no_job);
  return rows;
}

std::vector<ChargeRow> ChargeLists::of_run(const SiteName& origin, const RunKey& run) const {
  auto rows = of_job(origin, run.job);
  std::erase_if(rows, [&](const ChargeRow& row) { return row.charge.value.run != run; });
  return rows;
}

bool forked_lately(const ListRecord& record, WallTime now) {
  return record.forked.known() && std::chrono::milliseconds(now.unix_ms - record.forked.unix_ms) < std::chrono::days(7);
}

Reason fork_of(const ChargeList& list) {
  return {ReasonCode::charges_forked, {{"host", list.host.value}, {"origin", list.origin.value}}};
}

}  // namespace hansa::billing
