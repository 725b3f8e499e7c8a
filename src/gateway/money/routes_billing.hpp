#pragma once

#include <optional>
#include <utility>

#include "hansa/types/billing_api.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {

// Accepts a decimal string or a whole number. A JSON number with a fraction is refused: it may have been rounded.
Complaint read_money(const json& value, Amount& into);
// Trims the blanks that get pasted with a payment's reference. Otherwise the same payment could be booked twice.
Complaint read_reference(const json& value, std::string& into);
// Reads a month such as "2026-03".
Complaint read_month(const json& value, Month& into);
Complaint read_site(const json& value, SiteName& into);

// Blocks for the answer. It is for workers that then read the journal, which a callback on the controller must not do.
Result<BillingReport> await_billing(const RouteContext& context, const Caller& caller, ApiCall call);

using ShowReport = std::function<nlohmann::ordered_json(const BillingReport&)>;

void ask_billing(const RouteContext& context, const Caller& caller, ApiCall call, Respond respond, ShowReport show);

template <class Call>
void ask_billing(const RouteContext& context, const Caller& caller, const Result<Call>& call, Respond respond,
                 ShowReport show) {
  if (!call) return respond(problem(call.error()));
  ask_billing(context, caller, billing_call(*call), std::move(respond), std::move(show));
}

}  // namespace hansa::gateway
