// A job that calls the API for an organisation gets 0 for each selling price, because the job's host could read it.
#pragma once

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/api.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa::gateway {

// Adds "price_hidden" to each row of the list, so that no client takes the 0 for a real price.
inline void note_hidden_prices(const Caller& caller, const char* list, const char* price,
                               nlohmann::ordered_json& answer) {
  auto& rows = answer[list];
  const auto has_price = [&](const nlohmann::ordered_json& row) { return row.value(price, 0.0) != 0; };
  if (!caller.family_only || !is_platform_user(caller.user) || std::any_of(rows.begin(), rows.end(), has_price)) return;
  for (auto& row : rows) row["price_hidden"] = true;
}

}  // namespace hansa::gateway
