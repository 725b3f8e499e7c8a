// Budgets, charges and bills as the API shows them. Amounts are decimal strings, so that no reader rounds them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "hansa/ports/charge_reader.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

// Reads a month such as "2026-03", from 1970 on.
std::optional<Month> parse_month(std::string_view text);

nlohmann::ordered_json budget_json(const BudgetView& view);
// Like budget_json(), plus the budget's entries and the runs that money is set aside for.
nlohmann::ordered_json full_budget_json(const BudgetView& view, const SiteName& site);
nlohmann::ordered_json usage_json(const UsageSum& sum, const UsageGroups& groups);

nlohmann::ordered_json charge_json(const ChargeRow& row);
nlohmann::ordered_json bills_json(const BillingReport& report);

// These write the file of `hansa bill export`. Do not change their fields: bill_file.hpp verifies a file by deriving
// each field from the signed bytes again, so files that were exported earlier would become invalid.
nlohmann::ordered_json signed_bill_json(const std::string& name, const Bill& bill);
nlohmann::ordered_json signed_charge_json(const SignedCharge& charge, const ChargeList& list);

}  // namespace hansa::billing
