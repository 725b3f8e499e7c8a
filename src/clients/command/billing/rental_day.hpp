// A day of a rental is charged under the id of a job that never ran, so lists of charges must say what it is.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

// A run on rented nodes names its rental too, but has an epoch above 0.
inline bool is_rental_day(const nlohmann::json& charge) {
  return text_of(charge, "epoch") == "0" && !text_of(charge, "rental").empty();
}

inline std::string rental_day_text(const nlohmann::json& charge) {
  return tr("a day of the rental {}", text_of(charge, "rental"));
}

}  // namespace hansa::client
