#include "src/api/json/secret_variables.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/url_password.hpp"
#include "src/api/json/job_remarks.hpp"

namespace hansa::gateway {
namespace {

constexpr std::string_view secret_endings[] = {"token",        "secret",  "secrets", "_key", "_pass",
                                               "sshpass",      "_pwd",    "_jwt",    "_pat", "_auth",
                                               "_auth_config", "_cookie", "_ak",     "_sk"};
constexpr std::string_view secret_parts[] = {
    "secret_",   "secretkey",  "password",   "passwd",    "passphrase",  "credential",
    "api_key",   "apikey",     "access_key", "accesskey", "private_key", "access_token",
    "api_token", "auth_token", "tf_token_",  "bearer",    "webhook",     "connection_string"};

template <class Belongs, class Visit>
void for_each_word(std::string_view text, Belongs belongs, Visit visit) {
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), belongs)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), belongs);
    visit(std::string_view(at, end));
    at = end;
  }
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

std::vector<std::string> unnamed_secrets(const JobPayload& payload, Withholding level) {
  if (level == Withholding::nothing) return {};
  std::set<std::string_view> names;
  for (const auto& [name, value] : payload.environment) {
    if (value.empty()) continue;
    if (is_secret_variable(name) || (level == Withholding::credentials && has_url_password(value))) names.insert(name);
  }
  if (const auto named = payload.environment.find(export_variable); named != payload.environment.end())
    for_each_word(
        named->second, [](char c) { return c != ','; }, [&](auto name) { names.erase(name); });
  return {names.begin(), names.end()};
}

std::string secrets_named_by(const JobPayload& payload, const std::vector<std::string>& names) {
  if (names.empty()) return {};
  std::set<std::string_view> found;
  const auto is_of_name = [](unsigned char c) { return c == '_' || std::isalnum(c) != 0; };
  const auto note = [&](auto word) {
    if (std::binary_search(names.begin(), names.end(), word)) found.insert(word);
  };
  for_each_word(payload.script, is_of_name, note);
  for (const auto& variant : payload.variants) for_each_word(variant.script, is_of_name, note);
  for (const auto& argument : payload.arguments) for_each_word(argument, is_of_name, note);
  std::string list;
  for (const auto name : found) list.append(list.empty() ? "" : ",").append(name);
  return list;
}

// An --export on the command line replaces the script's, so the advice tells the user to keep the script's list.
std::string how_to_send_secrets(const std::string& names) {
  return tr(
      "add --export=ALL,{} to the command line; if the job already has an --export, write its list in place of ALL",
      names);
}

void settle_secrets(Withholding level, const JobPayload& payload, JobRequest& request, ScriptNeeds& needs) {
  auto sent = unnamed_secrets(payload, Withholding::credentials);
  if (sent.empty()) return;
  const auto withheld = unnamed_secrets(payload, level);
  std::erase_if(sent, [&](const auto& name) { return std::ranges::binary_search(withheld, name); });
  if (!sent.empty()) remark_on_secrets_sent(sent, request);
  if (!withheld.empty()) request.home.edit().withheld = withheld;
  if (const auto named = secrets_named_by(payload, withheld); !named.empty()) {
    needs.home = true;
    remark_on_secret_named(named, request);
  }
}

}  // namespace hansa::gateway
