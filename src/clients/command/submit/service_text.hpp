#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

// A curl command for a first request to a service. The path is quoted for the shell, since the user chose it.
inline std::string curl_line(const std::string& address, std::string path) {
  for (auto at = path.find('\''); at != std::string::npos; at = path.find('\'', at)) path.replace(at, 1, "%27");
  return "curl -H \"Authorization: Bearer $KEY\" '" + address + (path.empty() ? "/" : path) + "'";
}

// Says what a day of a service costs. Empty unless the quote is for a service that has a price.
inline std::string day_cost_text(const nlohmann::json& quote) {
  const auto day = money_of(object_of(quote, "day_cost"), "amount");
  return day.empty() ? "" : tr("at these offers, a day of all replicas costs about {}", day);
}

}  // namespace hansa::client
