// The routes by which the people of a platform sign in, and helpers that the routes of sessions and tokens use too.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/gateway/routing/routes.hpp"
#include "src/platform/sign_in/credentials.hpp"

namespace hansa::gateway {

// The person's current user name, which changes when the person joins an organisation.
std::string user_of_person(const RouteContext& context, const std::string& person);
// Returns the person whose sign-in or token has this secret.
Result<Caller> authenticate_person(const RouteContext& context, std::string_view secret);
// Mails a notice of an account's change to its old and its present address, if the person is a member of an approved
// organisation. A change of address is also written to the audit log.
void report_account_change(const RouteContext& context, AccountChange::What what, const std::string& person,
                           const std::string& address_before);
// Makes the response to an attempt to sign in, and writes the attempt to the audit log.
HttpResponse sign_in_response(const RouteContext& context, const char* way, const Result<platform::Credential>& made);
// Fails while a restored site can't know whether the caller's token was revoked since the backup.
Status check_not_in_doubt(const RouteContext& context, const Caller& caller);
// Answers POST /v1/sessions for a person of the platform.
HttpResponse begin_further_sign_in(const RouteContext& context, const HttpRequest& request);

Reason read_token_life(const nlohmann::json& value, Duration& into);
Result<nlohmann::json> create_own_token(const RouteContext& context, const HttpRequest& request);
// Adds the caller's credentials to the lists "tokens" and "sign_ins". An operator gets those of all people.
Status add_credentials(const RouteContext& context, const Caller& caller, nlohmann::json& lists);

}  // namespace hansa::gateway
