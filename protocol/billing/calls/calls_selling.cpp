// Calls that set a platform's prices, and charge for storage.
#include <algorithm>
#include <cmath>

#include "messages/health.hpp"
#include "protocol/billing/calls/calls.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {
namespace {

// These limits keep SellingPrices small enough to be backed up at peers as one record.
constexpr std::size_t list_prices_max = 200;
constexpr std::size_t discounts_max = 4'000;
constexpr Amount margin_max{1'000 * one_million};
constexpr Amount selling_price_max{one_million * one_million};
constexpr std::int64_t storage_day_ms = 86'400'000;
// The most days of storage that are charged in arrears, so that a clock that is years off cannot empty all balances.
constexpr std::int32_t missed_days_max = 92;

void change_entries(const SetSelling::Entries& changes, std::map<std::string, Amount>& entries) {
  for (const auto& [name, value] : changes) {
    entries.erase(name);
    if (value) entries[name] = *value;
  }
}

SellingPrices changed_by(const SetSelling& call, SellingPrices prices) {
  if (call.margin || call.removes_margin) prices.margin = call.margin;
  change_entries(call.list, prices.list);
  change_entries(call.discounts, prices.discounts);
  std::erase_if(prices.discounts, [](const auto& each) { return each.second.is_zero(); });
  prices.reclaimable_discount = call.reclaimable_discount.value_or(prices.reclaimable_discount);
  prices.allows_loss = call.allows_loss.value_or(prices.allows_loss);
  prices.storage_price = call.storage_price.value_or(prices.storage_price);
  prices.free_gib = call.free_gib.value_or(prices.free_gib);
  return prices;
}

Status check_entries(std::string_view field, const std::map<std::string, Amount>& entries, std::size_t count_max,
                     Amount most) {
  if (entries.size() > count_max) return too_many(field, count_max);
  for (const auto& [name, value] : entries) {
    if (auto valid = check_text(field, name); !valid) return valid;
    if (auto valid = check_amount(field, value, {}, most); !valid) return valid;
  }
  return success();
}

Status check_selling(const SellingPrices& prices) {
  for (const auto& valid : {check_amount("margin", prices.margin.value_or(Amount{}), {}, margin_max),
                            check_entries("prices", prices.list, list_prices_max, selling_price_max),
                            check_entries("discounts", prices.discounts, discounts_max, hundred_percent),
                            check_amount("reclaimable_discount", prices.reclaimable_discount, {}, hundred_percent),
                            check_amount("storage_price", prices.storage_price, {}, selling_price_max),
                            check_amount("free_gib", prices.free_gib, {}, selling_price_max)}) {
    if (!valid) return valid;
  }
  return success();
}

// When prices are first set, this tells the peers that keep backups that the open runs pay their hosts' prices. Without
// that record, a restored site would bill those runs at the new prices.
void seal_open_runs_as_unsold(Now now, Billing& books, Effects& out) {
  std::set<RunKey> runs;
  for (const auto& [run, reserved] : books.reservations.all()) {
    if (!reserved.host.empty() && !organisation_of(reserved.agreement.budget).empty()) runs.insert(key_of_sale(run));
  }
  for (const auto& run : runs) books.booking.seal(now, {Sale{run, {}}}, out);
}

// Chooses who pays for storage: the main budget if it covers `due`, else the budget that has most available.
std::pair<Amount, std::string> storage_payer(Now now, const Billing& books, const std::string& organisation,
                                             Amount due) {
  std::pair<Amount, std::string> best;
  for (const auto* budget : books.budgets.of(organisation)) {
    if (!currencies_match(budget->currency, books.site.options.currency)) continue;
    const auto covered = std::min(due, books.budgets.available(now, budget->name).value_or(Amount{}));
    if (covered > best.first || (covered == best.first && is_main_budget(budget->name))) best = {covered, budget->name};
  }
  return best;
}

// Builds a day's storage charge. Its key depends only on organisation and day, so a restore can't count it twice.
Charge storage_line(const Context& site, const StorageAccount& account, const Terms& terms, const std::string& budget) {
  JobId day{.task = account.day};
  std::copy_n(site.crypto.hash(account.organisation).bytes.begin(), day.store.bytes.size(), day.store.bytes.begin());
  const auto midnight = account.day * storage_day_ms - std::int64_t{site.options.utc_offset_minutes} * 60'000;
  Charge line{.run = {day, Epoch{0}},
              .job_name = terms.pool,
              .user = platform_user(account.organisation, std::string(person_id_size, '0')),
              .agreement = {.terms = terms, .budget = budget, .month = site.month_at({midnight})},
              .billed_units = terms.units,
              .started = {midnight},
              .ended = {midnight + storage_day_ms}};
  line.agreement.terms.price.amount = {};  // no host is paid for storage
  return line;
}

// Expresses a day of storage as a run of one hour at the daily price, with one unit per GiB above the free amount.
Terms storage_terms(const StorageView& storage, std::uint64_t bytes, const std::string& currency) {
  const MicroUnits stored = std::llround(std::ldexp(static_cast<double>(bytes), -30) * one_million);
  return {.price = {storage.price, currency},
          .units = std::max<MicroUnits>(0, stored - storage.free_gib.millionths),
          .time_limit = std::chrono::hours(1),
          .pool = "storage"};
}

// Charges one day of storage. No budget is overdrawn: the unpaid rest is owed, and added to a later day's line.
void charge_storage(Now now, Billing& books, const std::string& organisation, std::int32_t day, std::uint64_t bytes,
                    Effects& out) {
  const auto& site = books.site;
  auto& selling = books.budgets.selling();
  const auto terms = storage_terms(selling.storage_of(organisation), bytes, site.options.currency);
  const auto before = selling.account_of(organisation);
  const auto due = before.owed + terms.most();
  if (day <= before.day) return;
  const auto [paid, budget] = storage_payer(now, books, organisation, due);
  if (paid.is_zero() && due == before.owed) return;
  const StorageAccount account{organisation, day, due - paid};
  selling.put(account, out);
  books.booking.seal(now, {account}, out);
  if (paid.is_zero()) return;
  const ChargeList list{.kind = ListKind::host_only,
                        .host = site.self,
                        .origin = site.self,
                        .host_key = site.crypto.identity(),
                        .origin_key = site.crypto.identity(),
                        .currency = site.options.currency};
  books.booking.write_sold(now, list, storage_line(site, account, terms, budget), terms, paid, out);
}

}  // namespace

Status CallHandler::operator()(const ShowSelling&) {
  report.selling = books.budgets.selling().prices();
  return success();
}

// A restored site changes no price until its peers have returned the latest prices.
Status CallHandler::operator()(const SetSelling& call) {
  if (const auto awaited = books.recovery.awaited(); !awaited.empty())
    return overloaded({ReasonCode::charges_awaited, {{"site", awaited.front().value}}});
  auto& selling = books.budgets.selling();
  auto prices = changed_by(call, selling.prices());
  if (auto valid = check_selling(prices); !valid) return valid;
  report.repeated = prices == selling.prices();
  if (report.repeated) return (*this)(ShowSelling{});
  if (!selling.was_ever_set()) seal_open_runs_as_unsold(now, books, out);
  prices.changed = std::max(now.wall, WallTime{prices.changed.unix_ms + 1});
  selling.put(prices, out);
  books.booking.seal(now, {prices}, out);
  out.events.push_back({.kind = "selling_changed", .at = now.wall, .site = books.site.self});
  return (*this)(ShowSelling{});
}

// The account with the empty name holds the last day that was measured. Nobody adds data while the platform is down, so
// an organisation that paid for that day is charged today's amount for each day since.
Status CallHandler::operator()(const ChargeStorage& call) {
  if (!books.recovery.is_complete()) return (*this)(ShowSelling{});
  auto& selling = books.budgets.selling();
  const auto local_ms = now.wall.unix_ms + std::int64_t{books.site.options.utc_offset_minutes} * 60'000;
  const auto today = static_cast<std::int32_t>(local_ms / storage_day_ms);
  const auto measured = selling.account_of("").day;
  for (const auto& [organisation, bytes] : call.bytes) {
    const bool has_stored = measured != 0 && selling.account_of(organisation).day == measured;
    for (auto day = has_stored ? std::max(measured + 1, today - missed_days_max) : today; day <= today; ++day)
      charge_storage(now, books, organisation, day, bytes, out);
  }
  if (const StorageAccount all{"", today}; today > measured) {
    selling.put(all, out);
    books.booking.seal(now, {all}, out);
  }
  return (*this)(ShowSelling{});
}

}  // namespace hansa::billing
