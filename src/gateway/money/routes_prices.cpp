// /v1/prices: the prices of this site's pools, which an operator changes without editing a file.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/money.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

const FormField<PoolPrice> pool_price_fields[] = {
    {"price", [](const json& v, PoolPrice& p) { return read_amount(v, p.list, PoolPrice::most); }},
    {"own_price", [](const json& v, PoolPrice& p) { return read_amount(v, p.own.emplace(), PoolPrice::most); }},
};

Result<PoolPrice> read_pool_price(const std::string& body) {
  const auto value = json::parse(body, nullptr, false);
  PoolPrice price{.list = -1};
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, price, pool_price_fields);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  if (price.list < 0) return usage_error(in_field("price", ReasonCode::must_be_given));
  return price;
}

nlohmann::ordered_json pool_price_json(const PoolPrice& price) {
  return {{"price", price.list}, {"own_price", price.own ? nlohmann::ordered_json(*price.own) : nullptr}};
}

HttpResponse show_price_list(const PriceList& list) {
  auto pools = nlohmann::ordered_json::array();
  for (const auto& each : list.pools) {
    pools.push_back({{"pool", each.pool},
                     {"model", each.model},
                     {"in_force", pool_price_json(each.in_force)},
                     {"configured", pool_price_json(each.configured)},
                     {"changed", each.is_changed}});
  }
  return {.body = to_text({{"currency", list.currency}, {"has_rules", list.has_rules}, {"pools", std::move(pools)}})};
}

std::string price_in_words(const PriceList& list, const std::string& pool) {
  const auto found = std::ranges::find(list.pools, pool, &PricedPool::pool);
  if (found == list.pools.end()) return "none";
  const auto money = [&](double price) { return format_money({amount_of(price), list.currency}); };
  const auto& [usual, own] = found->in_force;
  return money(usual) + (own ? " (own users " + money(*own) + ")" : "");
}

}  // namespace

void list_prices(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  respond(show_price_list(context.policy.prices()));
}

void change_price(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  std::optional<PoolPrice> price;
  if (request.method == "PUT") {
    const auto read = read_pool_price(request.body);
    if (!read) return respond(problem(read.error()));
    price = *read;
  }
  const auto& pool = arguments.front();
  const auto before = price_in_words(context.policy.prices(), pool);
  const auto after = context.policy.change_price(pool, price);
  context.audit({.act = price ? "price-set" : "price-reset",
                 .actor = "operator " + request.caller.user,
                 .subject = "pool " + pool,
                 .allowed = after.ok(),
                 .text = after ? "from " + before + " to " + price_in_words(*after, pool) : after.error().text});
  respond(after ? show_price_list(*after) : problem(after.error()));
}

}  // namespace hansa::gateway
