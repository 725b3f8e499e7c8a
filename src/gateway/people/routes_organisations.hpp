// The routes about a platform's organisations, their members and invitations.
//
// Below /v1/organisations/{}, the check of rights has made sure that the organisation exists and is the caller's.
#pragma once

#include <nlohmann/json.hpp>

#include "src/gateway/routing/routes.hpp"
#include "src/platform/orgs/records.hpp"

namespace hansa::gateway {

// Adds the caller's person and organisation to the answer of GET /v1/me.
nlohmann::ordered_json with_membership(nlohmann::ordered_json me, const RouteContext& context, const Caller& caller);

Reason read_registration(const nlohmann::json& value, platform::Registration& into);

void audit_organisation(const RouteContext& context, const Caller& caller, const std::string& act,
                        const std::string& organisation, const std::string& text);

inline const char* role_word(bool is_administrator) {
  return is_administrator ? "administrator" : "member";
}

}  // namespace hansa::gateway
