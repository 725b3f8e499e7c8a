// The figures of an offer or a charge, as the cells of tables.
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
// Of an offer, a cost or a charge: "notice 2m, least run 30m". Empty for firm terms.
std::string loan_text(const nlohmann::json& terms);

}  // namespace hansa::client
