// Calls about cities and their vouchers.
#include "protocol/billing/calls/calls.hpp"

#include <algorithm>

#include "messages/billing.hpp"

namespace hansa::billing {

namespace {

constexpr std::size_t cities_max = 1'000;
constexpr std::size_t vouchers_max = 1'000;  // for one organisation

Error no_voucher(const std::string& id) {
  return not_found({ReasonCode::voucher_not_found, {{"voucher", id}}});
}

Status check_voucher(Now now, const Billing& books, const Voucher& voucher) {
  const auto& site = books.site;
  const auto& vouchers = books.budgets.vouchers();
  if (!vouchers.trusts(voucher.city_key))
    return refusal({ReasonCode::city_not_trusted, {{"key", to_hex(voucher.city_key)}}});
  if (!currencies_match(voucher.cap.currency, site.options.currency))
    return refusal({ReasonCode::voucher_currency, {{"theirs", voucher.cap.currency}, {"ours", site.options.currency}}});
  if (voucher.last_month < site.month_at(now.wall))
    return refusal({ReasonCode::voucher_expired, {{"month", format_month(voucher.last_month)}}});
  if (vouchers.of(voucher.organisation).size() >= vouchers_max) return too_many("vouchers", vouchers_max);
  return success();
}

}  // namespace

Status CallHandler::operator()(const SetCity& call) {
  auto& vouchers = books.budgets.vouchers();
  auto city = call.city;
  city.changed = now.wall;
  if (const auto known = vouchers.cities().find(city.key); known != vouchers.cities().end()) {
    if (city.name.empty()) city.name = known->second.name;
    city.changed = std::max(now.wall, WallTime{known->second.changed.unix_ms + 1});
  } else if (!city.trusted) {
    return not_found({ReasonCode::city_not_trusted, {{"key", to_hex(city.key)}}});
  } else if (vouchers.cities().size() >= cities_max) {
    return too_many("cities", cities_max);
  }
  if (auto valid = check_text("name", city.name); !valid) return valid;
  vouchers.put(city, out);
  books.booking.seal(now, {city}, out);
  return (*this)(ListVouchers{});
}

Status CallHandler::keep(const VoucherRecord& voucher) {
  report.repeated = !books.budgets.vouchers().put(voucher, out);
  if (!report.repeated) books.booking.seal(now, {voucher}, out);
  return (*this)(ListVouchers{voucher.id});
}

Status CallHandler::operator()(const AddVoucher& call) {
  const auto& crypto = books.site.crypto;
  const auto& voucher = call.voucher.value;
  if (!is_authentic(call.voucher, crypto)) return usage_error(ReasonCode::voucher_invalid);
  if (voucher.origin_key != crypto.identity() || !manages(caller, voucher.organisation))
    return refusal(ReasonCode::voucher_foreign);
  const auto id = id_of(call.voucher, crypto);
  if (auto valid = books.budgets.vouchers().find(id) ? success() : check_voucher(now, books, voucher); !valid)
    return valid;
  return keep({.id = id, .voucher = call.voucher});
}

Status CallHandler::operator()(const WithdrawVoucher& call) {
  const auto* known = books.budgets.vouchers().find(call.id);
  return known ? keep({.id = call.id, .voucher = known->voucher, .withdrawn = true}) : no_voucher(call.id);
}

Status CallHandler::operator()(const ListVouchers& call) {
  const auto& vouchers = books.budgets.vouchers();
  for (const auto* record : vouchers.of(organisation_id_of(caller.user))) {
    if (call.id.empty() || record->id == call.id) report.vouchers.push_back(vouchers.view(now, *record));
  }
  for (const auto& [key, city] : vouchers.cities()) {
    if (caller.is_operator) report.cities.push_back(city);
  }
  return call.id.empty() || !report.vouchers.empty() ? success() : no_voucher(call.id);
}

}  // namespace hansa::billing
