// Prints charges in each format. Every format is printed page by page, because a site may have millions of charges.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// Calls `take` with each page, and at least once. `target` must have a query already: "/v1/charges?user=ana".
Status read_charges(Daemon& daemon, const std::string& target,
                    const std::function<Status(const nlohmann::json&)>& take);

Status print_charges_table(Context& context, const std::string& target, bool with_header);
// Prints one JSON object. `head` is its text up to the field "charges".
Status print_charges_json(Daemon& daemon, const std::string& target, std::string head = "{");
// Prints FOCUS, the FinOps Foundation's CSV format. If `bill` names a bill, a last row holds that bill's rounding.
Status print_focus(Daemon& daemon, const std::string& target, const std::string& bill);
Status print_usage_records(Daemon& daemon, const std::string& target);
// Prints the bill as one HTML page, in the command's language.
Status print_bill_page(Daemon& daemon, const std::string& target, const nlohmann::json& bill,
                       const nlohmann::json& paper);

}  // namespace hansa::client
