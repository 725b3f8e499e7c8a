// The routes about money, and what they share.
#pragma once

#include <optional>
#include <utility>

#include "hansa/types/billing_api.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {

// A decimal string or a whole number. A fraction in JSON may have been rounded already.
Complaint read_money(const json& value, Amount& into);
// Without the blanks that are pasted with it, which would make it count twice.
Complaint read_reference(const json& value, std::string& into);
// "2026-03"
Complaint read_month(const json& value, Month& into);
Complaint read_site(const json& value, SiteName& into);

// For a worker that goes on to read the journal, which the thread that answers must not.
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
