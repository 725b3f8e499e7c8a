#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/clients/command/text/table.hpp"

namespace hansa::client {

// Whether one of the rows has an estimate of its energy.
bool has_energy(const nlohmann::json& rows);
// Adds the columns of kWh and CO2 before the last `behind` columns. `rows` has an item for each row of the table.
void add_energy_columns(Table& table, const nlohmann::json& rows, std::size_t behind);
// What sets an offer apart beside its figures, or nothing: "a later hour, 2.5 times as fast".
std::string offer_remark(const nlohmann::json& offer);
// The terms of a reclaimable offer, cost or charge: "notice 2m, least run 30m". Empty if it is not reclaimable.
std::string loan_text(const nlohmann::json& terms);

}  // namespace hansa::client
