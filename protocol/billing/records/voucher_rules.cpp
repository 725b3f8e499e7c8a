#include "protocol/billing/records/voucher_rules.hpp"

#include <algorithm>

#include "hansa/types/resources.hpp"
#include "protocol/billing/records/proof.hpp"

namespace hansa::billing {

std::string budget_of(const std::string& organisation, std::string_view name) {
  return organisation + ":" + std::string(name);
}

std::string organisation_of(const std::string& budget) {
  const auto colon = budget.find(':');
  return colon == std::string::npos ? "" : budget.substr(0, colon);
}

std::string short_name_of(const std::string& budget) {
  return budget.substr(budget.find(':') + 1);
}

bool is_main_budget(const std::string& budget) {
  return budget != main_budget && short_name_of(budget) == main_budget;
}

std::string id_of(const Signed<Voucher>& voucher, const Signatures& crypto) {
  return to_hex(crypto.hash(voucher.bytes)).substr(0, 16);
}

static bool is_within_limits(const Voucher& voucher) {
  constexpr Month months_end = 10'000 * 12;
  const auto& models = voucher.models;
  const auto cap = voucher.cap.amount;
  return is_one_line(voucher.city) && is_one_line(voucher.organisation) && is_one_line(voucher.cap.currency) &&
         (voucher.reference.empty() || is_one_line(voucher.reference)) && models.size() <= voucher_models_max &&
         std::all_of(models.begin(), models.end(), is_one_line) && voucher.basis_points > 0 &&
         voucher.basis_points <= basis_points_max && cap > Amount{} && cap <= amount_max &&
         cap == rounded_to_cents(cap) && voucher.first_month > 0 && voucher.first_month <= voucher.last_month &&
         voucher.last_month < months_end;
}

bool is_authentic(const Signed<Voucher>& voucher, const Signatures& crypto) {
  return is_within_limits(voucher.value) &&
         crypto.verify(voucher_kind, voucher.bytes, voucher.signature, voucher.value.city_key);
}

// Models match as they do for --gpus, but never by a pool's name, because a host can choose that name freely.
bool applies_to(const Voucher& voucher, const Agreement& agreement, bool is_billed) {
  Pool pool;
  pool.model = agreement.terms.model;
  const auto is_named = [&](const std::string& word) { return names_model(word, pool); };
  return organisation_of(agreement.budget) == voucher.organisation && (is_billed || !voucher.billed_only) &&
         agreement.month >= voucher.first_month && agreement.month <= voucher.last_month &&
         currencies_match(agreement.terms.price.currency, voucher.cap.currency) &&
         (voucher.models.empty() || std::any_of(voucher.models.begin(), voucher.models.end(), is_named));
}

// Divides before it multiplies, so that no product overflows.
Amount part_of(const Voucher& voucher, Amount cost) {
  const auto whole = std::max(cost, Amount{}).millionths;
  return {whole / basis_points_max * voucher.basis_points +
          whole % basis_points_max * voucher.basis_points / basis_points_max};
}

Amount part_of_sale(const Voucher& voucher, const Resale& cost) {
  return part_of(voucher, voucher.covers_margin ? cost.sold : std::min(cost.bought, cost.sold));
}

std::string format_percent(const Voucher& voucher) {
  auto text = format_amount({voucher.basis_points * (one_million / 100)});
  if (text.ends_with('0')) text.resize(text.size() - (text.ends_with(".00") ? 3 : 1));
  return text;
}

}  // namespace hansa::billing
