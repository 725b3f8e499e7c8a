#include "src/api/secret_variables.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/letter_case.hpp"
#include "src/api/job_remarks.hpp"

namespace hansa::gateway {
namespace {

constexpr std::string_view secret_endings[] = {"token",        "secret",  "secrets", "_key", "_pass",
                                               "sshpass",      "_pwd",    "_jwt",    "_pat", "_auth",
                                               "_auth_config", "_cookie", "_ak",     "_sk"};
constexpr std::string_view secret_parts[] = {
    "secret_",   "secretkey",  "password",   "passwd",    "passphrase",  "credential",
    "api_key",   "apikey",     "access_key", "accesskey", "private_key", "access_token",
    "api_token", "auth_token", "tf_token_",  "bearer",    "webhook",     "connection_string"};

using VariableNames = std::set<std::string_view>;

// Calls `visit` with each longest run of the characters that `belongs` accepts.
template <class Belongs, class Visit>
void for_each_word(std::string_view text, Belongs belongs, Visit visit) {
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), belongs)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), belongs);
    visit(std::string_view(at, end));
    at = end;
  }
}

VariableNames unnamed_secrets(const JobPayload& payload) {
  VariableNames names;
  for (const auto& [name, value] : payload.environment) {
    if (!value.empty() && is_secret_variable(name)) names.insert(name);
  }
  if (const auto named = payload.environment.find(export_variable); named != payload.environment.end())
    for_each_word(
        named->second, [](char c) { return c != ','; }, [&](auto name) { names.erase(name); });
  return names;
}

// Empty when script and arguments name none of them.
std::string one_named_by(const JobPayload& payload, const VariableNames& names) {
  std::string found;
  const auto is_of_name = [](unsigned char c) { return c == '_' || std::isalnum(c) != 0; };
  const auto note = [&](auto word) {
    if (found.empty() && names.contains(word)) found = word;
  };
  for_each_word(payload.script, is_of_name, note);
  for (const auto& variant : payload.variants) for_each_word(variant.script, is_of_name, note);
  for (const auto& argument : payload.arguments) for_each_word(argument, is_of_name, note);
  return found;
}

}  // namespace

bool is_secret_variable(std::string_view name) {
  if (name.starts_with("BASH_FUNC_")) return false;
  const auto lower = in_lower_case(name);
  return std::any_of(std::begin(secret_endings), std::end(secret_endings),
                     [&](auto end) { return lower.ends_with(end); }) ||
         std::any_of(std::begin(secret_parts), std::end(secret_parts),
                     [&](auto part) { return lower.find(part) != lower.npos; });
}

void settle_secrets(bool withholds, const JobPayload& payload, JobRequest& request, ScriptNeeds& needs) {
  const auto names = unnamed_secrets(payload);
  if (names.empty()) return;
  if (!withholds) return remark_on_secrets_sent({names.begin(), names.end()}, request);
  request.home.edit().withheld = {names.begin(), names.end()};
  if (const auto named = one_named_by(payload, names); !named.empty()) {
    needs.home = true;
    remark_on_secret_named(named, request);
  }
}

}  // namespace hansa::gateway
