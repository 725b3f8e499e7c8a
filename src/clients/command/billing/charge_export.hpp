// Charges in each format. All read them page by page and print as they go: a site may have millions.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// `target` has a query already: "/v1/charges?user=ana". `take` gets each page, and at least one.
Status read_charges(Daemon& daemon, const std::string& target,
                    const std::function<Status(const nlohmann::json&)>& take);

Status print_charges_table(Context& context, const std::string& target, bool with_header);
// One JSON object, of which `head` has the fields before "charges".
Status print_charges_json(Daemon& daemon, const std::string& target, std::string head = "{");
// With a bill, its rounding is a last row.
Status print_focus(Daemon& daemon, const std::string& target, const std::string& bill);
Status print_usage_records(Daemon& daemon, const std::string& target);
// One HTML page, in the language of this process.
Status print_bill_page(Daemon& daemon, const std::string& target, const nlohmann::json& bill,
                       const nlohmann::json& paper);

}  // namespace hansa::client
