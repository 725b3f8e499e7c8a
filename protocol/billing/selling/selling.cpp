#include "protocol/billing/selling/selling.hpp"

#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {
namespace {

constexpr Table<SellingPrices> selling_table{"billing/selling"};
constexpr Table<Sale> sale_table{"billing/sale/"};
constexpr Table<StorageAccount> storage_table{"billing/storage/"};

}  // namespace

RunKey key_of_sale(RunKey run) {
  if (is_rented_day(run)) run.job.task = JobId::no_task;
  return run;
}

void Selling::restore(const Documents& documents) {
  for (const auto& kept : selling_table.load(documents)) prices_ = kept;
  for (const auto& sale : sale_table.load(documents)) sales_[sale.run] = sale;
  for (const auto& account : storage_table.load(documents)) accounts_[account.organisation] = account;
}

void Selling::put(const SellingPrices& prices, Effects& out) {
  if (prices.changed <= prices_.changed) return;
  selling_table.put("", prices_ = prices, out);
  changed_ = true;
}

void Selling::put(const StorageAccount& account, Effects& out) {
  if (auto& known = accounts_[account.organisation]; account.day > known.day)
    storage_table.put(account.organisation, known = account, out);
}

void Selling::put(const Sale& sale, Effects& out) {
  if (sales_.emplace(sale.run, sale).second) sale_table.put(file_name(sale.run), sale, out);
}

void Selling::drop(const RunKey& run, Effects& out) {
  if (sales_.erase(run) > 0) sale_table.drop(file_name(run), out);
}

bool Selling::has_prices_for(const std::string& user) const {
  return was_ever_set() && is_platform_user(user) && sells_to(prices_, organisation_id_of(user));
}

Shared<Terms> Selling::terms_for(const std::string& organisation, const Terms& offered) const {
  if (organisation.empty() || !sells_to(prices_, organisation)) return {};
  const auto sold = selling_terms(prices_, organisation, offered);
  return sold ? Shared(*sold) : Shared<Terms>();
}

std::optional<Reason> Selling::why_not_sold(const std::string& organisation, const Terms& offered) const {
  if (organisation.empty() || !sells_to(prices_, organisation)) return std::nullopt;
  const auto sold = selling_terms(prices_, organisation, offered);
  if (!sold) return Reason(ReasonCode::model_not_sold, {{"model", offered.model.empty() ? "cpu" : offered.model}});
  if (!prices_.allows_loss && sold->dearest_price() < offered.dearest_price()) return ReasonCode::above_selling_price;
  return std::nullopt;
}

// Compares each hour's price with the selling price. The mean would not do: a run may end early, after only dear hours.
std::optional<Instant> Selling::loss_from(Now now, const Terms& offered, const Terms& sold) const {
  if (prices_.allows_loss || !sold.exists() || !sold.hours.steps.empty()) return std::nullopt;
  const auto& steps = offered.hours.steps;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool is_over = i + 1 < steps.size() && steps[i + 1].from <= now.wall;
    if (is_over || steps[i].price <= sold.price.amount) continue;
    if (i == 0) return now.instant;
    const auto at = now.wall.unix_ms;
    const std::chrono::milliseconds until(std::clamp(steps[i].from.unix_ms, at, at + forever.count() / 1000) - at + 1);
    return now.instant + until - offered.time_limit;
  }
  return std::nullopt;
}

const Sale* Selling::find(const RunKey& run) const {
  const auto found = sales_.find(key_of_sale(run));
  return found == sales_.end() ? nullptr : &found->second;
}

Shared<Terms> Selling::recall(const RunKey& run, const Agreement& agreement) const {
  if (const auto* sale = find(run)) return sale->terms;
  if (!agreement.terms.rental.empty() && !is_rented_day(run)) return {};
  return terms_for(organisation_of(agreement.budget), agreement.terms);
}

StorageAccount Selling::account_of(const std::string& organisation) const {
  const auto found = accounts_.find(organisation);
  return found == accounts_.end() ? StorageAccount{.organisation = organisation} : found->second;
}

StorageView Selling::storage_of(const std::string& organisation) const {
  return {discounted(prices_, organisation, prices_.storage_price), prices_.free_gib, account_of(organisation).owed};
}

}  // namespace hansa::billing
