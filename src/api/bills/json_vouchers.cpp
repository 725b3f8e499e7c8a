#include "src/api/bills/json_vouchers.hpp"

#include <nlohmann/json.hpp>

#include "messages/billing.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/signed_json.hpp"

namespace hansa::billing {
namespace {

nlohmann::ordered_json voucher_terms(const Voucher& voucher) {
  nlohmann::ordered_json terms{{"city", voucher.city},
                               {"reference", voucher.reference},
                               {"organisation", voucher.organisation},
                               {"percent", format_percent(voucher)},
                               {"cap", format_amount(voucher.cap.amount)},
                               {"currency", voucher.cap.currency},
                               {"models", voucher.models},
                               {"from", format_month(voucher.first_month)},
                               {"until", format_month(voucher.last_month)},
                               {"billed_only", voucher.billed_only},
                               {"city_key", to_hex(voucher.city_key)},
                               {"origin_key", to_hex(voucher.origin_key)}};
  if (voucher.covers_margin) terms["covers_margin"] = true;  // older files lack the field
  return terms;
}

const char* voucher_state(const VoucherView& view, Month now, Amount used) {
  const auto& voucher = view.record.voucher.value;
  if (view.record.withdrawn) return "withdrawn";
  if (now > voucher.last_month) return "expired";
  if (!view.trusted) return "untrusted";
  if (now < voucher.first_month) return "upcoming";
  return used < voucher.cap.amount ? "valid" : "used_up";
}

}  // namespace

Signed<Voucher> sign_voucher(const Voucher& voucher, const Signatures& city) {
  const auto bytes = to_bytes(voucher);
  return {voucher, bytes, city.sign(voucher_kind, bytes)};
}

nlohmann::ordered_json voucher_file(const Signed<Voucher>& voucher) {
  auto file = voucher_terms(voucher.value);
  file["signed"] = in_hex(to_bytes(voucher));
  return file;
}

Result<Signed<Voucher>> read_voucher_file(const nlohmann::json& file) {
  auto voucher = from_bytes<Signed<Voucher>>(signed_bytes_of(file));
  if (!voucher || first_difference(file, voucher_file(*voucher))) return usage_error(ReasonCode::voucher_invalid);
  return voucher;
}

nlohmann::ordered_json vouchers_json(const BillingReport& report) {
  auto all = nlohmann::ordered_json::array();
  const auto year = year_of(report.month);
  for (const auto& view : report.vouchers) {
    const auto used = view.record.used.contains(year) ? view.record.used.at(year) : Amount{};
    auto& shown = all.emplace_back(voucher_terms(view.record.voucher.value));
    shown["id"] = view.record.id;
    shown["state"] = voucher_state(view, report.month, used);
    shown["year"] = year;
    shown["used"] = format_amount(used);
    shown["left"] = format_amount(view.left);
  }
  return all;
}

nlohmann::ordered_json cities_json(const BillingReport& report) {
  auto all = nlohmann::ordered_json::array();
  for (const auto& city : report.cities)
    all.push_back({{"name", city.name}, {"key", to_hex(city.key)}, {"trusted", city.trusted}});
  return all;
}

}  // namespace hansa::billing
