#include "src/clients/command/submit/written_passwords.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/url_password.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

// Avoids false alarms in a model's files: "eos_token" is not "token", and {"password": 9205} is only a number.
bool sets_password(const std::string& line, bool is_hidden_file) {
  if (line.contains("private key-----") || has_url_password(line)) return true;
  return std::ranges::any_of(split_at_any(line, ",{"), [&](const std::string& part) {
    const auto words = split_at_any(part, " \t\"'=:<>}");
    if (words.size() < 2 || part.find_first_of("=:>") == std::string::npos) return false;
    if (words[1].find_first_not_of("0123456789") == std::string::npos || is_among(words[1], " null none true false "))
      return false;
    const auto& name = words[0];
    return name.ends_with("password") || name.ends_with("secret") ||
           is_among(name,
                    " passwd pwd token access_token refresh_token auth_token api_token api_key apikey secret_key ") ||
           (is_hidden_file && (name == "key" || (name == "user" && part.contains(words[1] + ":"))));
  });
}

}  // namespace

bool holds_password(const std::string& file) {
  const std::filesystem::path path(file);
  if (path.has_extension() &&
      !is_among(path.extension().native(), " .cfg .cnf .conf .ini .json .properties .toml .xml .yaml .yml "))
    return false;
  const auto text = small_text_file(file);
  return !text.starts_with("#!") && text_holds_password(text, path.filename().native().starts_with('.'));
}

bool text_holds_password(const std::string& text, bool is_hidden_file) {
  return !text.contains('\0') &&
         std::ranges::any_of(split_at_any(in_lower_case(text), "\r\n"),
                             [&](const std::string& line) { return sets_password(line, is_hidden_file); });
}

bool sets_secret_variable(const std::string& file) {
  const auto home = from_environment("HOME");
  if (!is_startup_file(file, home) && !(file.starts_with(home + "/.") && staging::parent_of(file) == home))
    return false;
  return std::ranges::any_of(split_at_any(small_text_file(file), " \t\r\n;#"), [](const std::string& word) {
    return word[name_length(word)] == '=' && gateway::is_secret_variable(word.substr(0, name_length(word)));
  });
}

bool has_written_keys(const std::string& path) {
  return holds_password(path) || sets_secret_variable(path) || has_file_with_password(path);
}

bool has_file_with_password(const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied, error);
  for (int left = 1'000; left > 0 && entry != end(entry); entry.increment(error), --left) {
    if (!staging::holds_secrets(entry->path().native()) && holds_password(entry->path())) return true;
  }
  return false;
}

}  // namespace hansa::client
