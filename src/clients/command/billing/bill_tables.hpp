// Bills, and what sites owe each other, for the terminal.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/clients/command/text/table.hpp"

namespace hansa::client {

// These three take the answer to GET /v1/bills.
Table bills_table(const nlohmann::json& answer);
Table lists_table(const nlohmann::json& answer);
Table credits_table(const nlohmann::json& answer);

Table bill_facts(const nlohmann::json& bill);

}  // namespace hansa::client
