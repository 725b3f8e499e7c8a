// The steps of the code flow with PKCE (RFC 7636) and of the device flow (RFC 8628).
//
// A request has issuer, client_id, client_secret, the same two for the device flow (device_client_id, …), ca_file,
// tenants and audiences (one a line), and step:
//   begin-code     redirect_uri                  -> url, state, verifier
//   finish-code    redirect_uri, code, verifier  -> issuer, subject, name, email
//   begin-device                                 -> device_code, user_code, url, expires_s, interval_s
//   finish-device  device_code                   -> as finish-code; or, while it is pending, slow_down
// A step that fails gives problem and why (answers.hpp). Nothing is cached, so a rotated key counts at once.
#pragma once

#include <string>

namespace hansa::oidc {

// Runs one step. The request and the result are JSON texts. Blocks.
std::string run_step(const std::string& request);

}  // namespace hansa::oidc
