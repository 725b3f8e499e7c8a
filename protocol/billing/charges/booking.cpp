#include "protocol/billing/charges/booking.hpp"

#include <algorithm>

#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/records/proof.hpp"
#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

// A storage line has the epoch 0 like a rented day, so the rental's name tells the two apart.
static bool is_of_rented_day(const RunKey& run, const Agreement& agreement) {
  return is_rented_day(run) && !agreement.terms.rental.empty();
}

Charge correction_of(const Charge& charge, Amount difference, const std::string& text) {
  return {.run = charge.run,
          .job_name = charge.job_name,
          .user = charge.user,
          .agreement = charge.agreement,
          .amount = difference,
          .cause = ChargeCause::correction,
          .state = charge.state,
          .started = charge.started,
          .ended = charge.ended,
          .corrects = charge.is_of_a_run() ? charge.id : charge.corrects,
          .text = text};
}

Signature Booking::sign_award(const Reservation& reservation) const {
  return site_.crypto.sign(
      award_kind, to_bytes(AwardText{reservation.run, reservation.host_key, reservation.user, reservation.agreement}));
}

// Whether this site signed the award before a restore. Newer awards need a reservation as proof, because a host also
// has the signatures of awards that it refused, and could charge for those.
bool Booking::is_former_award(const AwardText& award) const {
  return award.agreement.awarding_store(award.run) != site_.store &&
         is_awarded_by(site_.crypto.identity(), award, site_.crypto);
}

void Booking::reopen(const SiteName& host, const OpenRun& open, Effects& out) {
  if (is_alias(open.run.job.store)) return;  // a centre sets money aside when the run's passage returns
  const auto key = site_.peers.identity_of(host);
  if (reservations_.find(open.run) || !is_former_award({open.run, key, open.user, *open.agreement})) return;
  if (!lists_.of_run(site_.self, open.run).empty()) return;
  reservations_.put_as_sold(
      {.run = open.run, .host = host, .host_key = key, .user = open.user, .agreement = *open.agreement}, out);
  reservations_.follow(open.run.job, out);
}

// For another site's job the row names no budget, because a budget of this site may have the same name.
ChargeRow Booking::as_written(const ChargeList& list, const SignedCharge& charge) const {
  const auto& line = charge.value;
  const auto month = is_of_rented_day(line.run, line.agreement) ? lists_.month_of_day(line) : line.agreement.month;
  if (list.origin == site_.self)
    return {.charge = charge, .month = month, .user = line.user, .budget = line.agreement.budget};
  // The origin chose the month and could send any value, so use it only within two years of the run's end.
  const bool is_likely = std::abs(std::int64_t{month} - site_.month_at(line.ended)) <= 2 * std::int64_t{12};
  return {.charge = charge,
          .month = is_likely ? month : 0,
          .user = line.user + "@" + list.origin.value,
          .booked = {.amount = line.amount}};
}

Subsidy Booking::subsidy_of_own(const ChargeRow& row) const {
  const auto& charge = row.charge.value;
  const auto& vouchers = budgets_.vouchers();
  if (charge.is_for_storage()) return {};
  if (!charge.is_of_a_run()) return vouchers.for_correction(lists_.of_run(site_.self, charge.run), row.resale());
  const auto* reserved = reservations_.find(charge.run);
  return vouchers.for_run(charge.agreement, false, row.resale(), reserved ? reserved->promised : Subsidy{});
}

void Booking::write(Now now, const ChargeList& list, const Charge& charge, Effects& out) {
  auto row = as_written(list, {.value = charge});
  if (list.origin != site_.self) return write_row(now, list, std::move(row), out);
  row.booked.amount = charge.amount;
  charge.is_of_a_run() ? sell_run(charge.agreement, row)
                       : sell_correction(now, lists_.of_run(site_.self, charge.run), row);
  write_own(now, list, std::move(row), out);
}

void Booking::write_own(Now now, const ChargeList& list, ChargeRow row, Effects& out) {
  reservations_.free_cap_for(now, row.charge.value.run, out);
  row.subsidy = beside_awaited_parts(subsidy_of_own(row));
  row.late_month = budgets_.closings().late_month(organisation_of(row.budget), row.month);
  write_row(now, list, std::move(row), out);
}

void Booking::write_row(Now now, const ChargeList& list, ChargeRow row, Effects& out) {
  row = lists_.write(now, lists_.current(now, list), std::move(row), out);
  if (list.origin != site_.self) return;
  const auto& charge = row.charge.value;
  reservations_.release(charge.run, out);
  budgets_.selling().drop(charge.run, out);
  const auto month = is_of_rented_day(charge.run, charge.agreement) ? row.month : charge.agreement.month;
  budgets_.charge(now, in_month(charge.agreement, month), row, out);
  const bool is_limited = !row.budget.empty() || !charge.agreement.cost_caps.empty();
  // Back up an organisation's charges at peers even for free runs, because its statement lists those too.
  if ((is_limited && !charge.amount.is_zero()) || !organisation_of(row.budget).empty()) seal(now, {row}, out);
}

void Booking::receive(Now now, const SignedCharge& charge, Effects& out) {
  const auto& list = lists_.at(charge.value.id.list).list;
  if (lists_.is_own(list) || list.kind == ListKind::sealed) {
    lists_.keep(as_written(list, charge), out);
    if (list.kind == ListKind::shared) note_if_doubled(charge.value, out);
    if (lists_.is_own(list) && list.kind == ListKind::sealed) recover(now, charge.value, out);
    return;
  }
  // The host cancels a duplicate charge. This site never booked the duplicate, so it must not book the refund.
  if (is_withdrawal(charge.value)) {
    lists_.keep({.charge = charge, .fault = ChargeFault::charged_twice}, out);
    return;
  }
  ChargeRow row{.charge = charge, .fault = ChargeFault::not_awarded};
  reservations_.free_cap_for(now, charge.value.run, out);
  const auto payer = charge.value.is_of_a_run() ? validate_run(list, row, out) : validate_correction(now, list, row);
  row.budget = payer.budget;
  row.month = row.award_month = payer.month;
  settle_part(now, row, out);
  if (row.fault != ChargeFault::none) {
    out.events.push_back({.kind = "charge_objected",
                          .at = now.wall,
                          .job = format_job(site_.self, charge.value.run.job),
                          .site = list.host,
                          .text = std::string(word_of(row.fault))});
  }
  budgets_.charge(now, payer, lists_.keep(std::move(row), out), out);
}

Agreement Booking::validate_run(const ChargeList& list, ChargeRow& row, Effects& out) {
  const auto& charge = row.charge.value;
  const auto* reserved = reservations_.find(charge.run);
  if (reserved && (reserved->host_key != list.host_key || !reserved->is_shared())) return {};
  if (!reserved && !lists_.of_run(site_.self, charge.run).empty()) {
    row.fault = ChargeFault::charged_twice;
    return {};
  }
  if (!reserved && !is_former_award({charge.run, list.host_key, charge.user, charge.agreement})) return {};
  auto agreed = reserved ? reserved->agreement : charge.agreement;
  if (agreed.terms.price.currency != list.currency) return {};
  row.user = reserved ? reserved->user : charge.user;
  const auto allowed = keeps(MoneyRule::terms_bound_the_charge) ? allowed_for(charge, agreed.terms) : amount_max;
  row.booked.amount = std::clamp(charge.amount, Amount{}, allowed);
  const bool as_agreed = row.booked.amount == charge.amount && charge.agreement == agreed;
  row.fault = as_agreed ? ChargeFault::none : ChargeFault::beyond_terms;
  if (is_of_rented_day(charge.run, agreed)) agreed.month = reserved ? reserved->month() : lists_.month_of_day(charge);
  sell_run(agreed, row);
  budgets_.selling().drop(charge.run, out);
  row.subsidy = budgets_.vouchers().for_run(agreed, true, row.resale(), reserved ? reserved->promised : Subsidy{});
  reservations_.release(charge.run, out);
  return agreed;
}

// Nothing is set aside for an increase, so it is booked only as far as the budget and --max-cost still cover it.
Agreement Booking::validate_correction(Now now, const ChargeList& list, ChargeRow& row) const {
  const auto& correction = row.charge.value;
  const auto lines = lists_.of_run(site_.self, correction.run);
  if (lines.empty() || lines.front().charge.value.id != correction.corrects) return {};
  const auto& first = lines.front();
  const auto& its_list = lists_.at(correction.corrects.list).list;
  if (its_list.writer() != list.host_key || its_list.currency != list.currency) return {};
  Amount asked = correction.amount, booked;
  for (const auto& line : lines) {
    asked += line.charge.value.amount;
    booked += line.booked.amount;
  }
  const bool as_agreed = first.fault == ChargeFault::none;
  const auto& agreed = first.charge.value.agreement;
  const auto caps = as_agreed ? agreed.cost_caps : std::vector<CostCap>();
  const auto month = first.award_month;
  const Now then{now.instant, start_of_month(month, site_.options.utc_offset_minutes)};
  const auto covered = std::max(std::min(budgets_.available(then, first.budget).value_or(amount_max),
                                         budgets_.caps().available(caps).value_or(amount_max)),
                                Amount{});
  const auto most = std::min(as_agreed ? agreed.terms.most() : first.booked.amount, booked + covered);
  row.user = first.user;
  row.booked.amount = std::clamp(asked, Amount{}, most) - booked;
  row.fault = booked + row.booked.amount == asked ? ChargeFault::none : ChargeFault::beyond_terms;
  sell_correction(now, lines, row);
  row.subsidy = budgets_.vouchers().for_correction(lines, row.resale());
  return {.budget = first.budget, .month = month, .family = as_agreed ? agreed.family : 0, .cost_caps = caps};
}

// The peers that get encrypted backups of records. While there is no holder, a record goes into the list of a former
// one, or of any peer. HolderLists takes it from there to the next holders.
std::vector<SiteName> Booking::holders() const {
  auto sites = site_.peers.holders();
  std::erase_if(sites, [this](const SiteName& site) { return !site_.keeps_charges(site); });
  if (!sites.empty()) return sites;
  for (const auto& [id, record] : lists_.all()) {
    const auto& list = record.list;
    if (list.kind == ListKind::sealed && list.origin_key == site_.peers.identity_of(list.origin) && lists_.is_own(list))
      return {list.origin};
  }
  for (const auto& peer : site_.peers.all().value_or(std::vector<SiteName>())) {
    if (site_.peers.record_of(peer) == nullptr || site_.keeps_charges(peer)) return {peer};
  }
  return {};
}

void Booking::seal(Now now, const OwnRecord& record, Effects& out, const SiteName& also) {
  auto sites = holders();
  if (also != site_.self && site_.keeps_charges(also) && std::ranges::count(sites, also) == 0) sites.push_back(also);
  if (sites.empty()) return;
  const auto sealed = site_.crypto.seal(to_bytes(record));
  for (const auto& holder : sites) write_sealed(now, holder, sealed, out);
}

void Booking::write_sealed(Now now, const SiteName& holder, const std::string& sealed, Effects& out) {
  const ChargeList list{.kind = ListKind::sealed,
                        .host = site_.self,
                        .origin = holder,
                        .host_key = site_.crypto.identity(),
                        .origin_key = site_.peers.identity_of(holder)};
  const Charge line{.cause = ChargeCause::sealed, .text = sealed};
  lists_.write(now, lists_.current(now, list), {.charge = {.value = line}}, out);
}

// Two refunds of a job may give one run equal lines, so corrections are also compared by margin and time.
static bool is_same_line(const ChargeRow& one, const ChargeRow& other) {
  const auto &line = one.charge.value, &again = other.charge.value;
  if (!line.says_the_same_as(again)) return false;
  return line.is_of_a_run() ||
         (one.margin == other.margin && (one.host != one.origin || line.written == again.written));
}

// Applies a record that a peer sent back after a restore. Known charges are skipped, as several peers send them.
void Booking::recover(Now now, const Charge& sealed, Effects& out) {
  ++returned_;
  const auto record = from_bytes<OwnRecord>(site_.crypto.unseal(sealed.text).value_or(""));
  if (!record) return;
  if (const auto* budget = std::get_if<Budget>(&record->content)) budgets_.put(now, *budget, out);
  if (const auto* entry = std::get_if<BudgetEntry>(&record->content)) budgets_.put(now, *entry, out);
  if (const auto* move = std::get_if<BudgetMove>(&record->content)) budgets_.put(now, *move, out);
  if (const auto* closing = std::get_if<StatementClosing>(&record->content)) budgets_.closings().put(*closing, out);
  if (const auto* city = std::get_if<City>(&record->content)) budgets_.vouchers().put(*city, out);
  if (const auto* request = std::get_if<TopUpRequest>(&record->content)) budgets_.requests().put(*request, out);
  if (const auto* voucher = std::get_if<VoucherRecord>(&record->content)) budgets_.vouchers().put(*voucher, out);
  if (const auto* prices = std::get_if<SellingPrices>(&record->content)) budgets_.selling().put(*prices, out);
  if (const auto* account = std::get_if<StorageAccount>(&record->content)) budgets_.selling().put(*account, out);
  if (const auto* sale = std::get_if<Sale>(&record->content)) keep(*sale, out);
  if (const auto* part = std::get_if<BookedPart>(&record->content)) keep(*part, out);
  if (const auto* changes = std::get_if<OutsideChanges>(&record->content)) keep(now, *changes, out);
  if (const auto* note = std::get_if<UnlinkedNote>(&record->content)) on_returned_note(*note, out);
  if (const auto* contract = std::get_if<ConfirmedContract>(&record->content))
    on_returned_contract(now, *contract, out);
  const auto* row = std::get_if<ChargeRow>(&record->content);
  if (row == nullptr) return;
  const auto& charge = row->charge.value;
  auto again = *row;
  for (const auto& known : lists_.of_run(site_.self, charge.run)) {
    if (known.charge.value.is_of_a_run() && !charge.is_of_a_run()) again.charge.value.corrects = known.charge.value.id;
    if (is_same_line(known, *row)) return;
  }
  const auto own_key = site_.crypto.identity();
  const ChargeList list{.kind = row->kind,
                        .host = row->host,
                        .origin = site_.self,
                        .host_key = row->kind == ListKind::host_only ? own_key : site_.peers.identity_of(row->host),
                        .origin_key = own_key,
                        .currency = row->booked.currency};
  again.subsidy = part_after_restore(row->subsidy);
  write_row({now.instant, charge.written}, list, std::move(again), out);
}

}  // namespace hansa::billing
