#include "src/clients/command/system/file_filter.hpp"

#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "src/api/job_needs/job_needs.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/base/text/split.hpp"
#include "src/clients/command/submit/written_passwords.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t searched_bytes_max = 4u << 20;

// A table of file types names only the first line of a key.
bool has_private_key(const std::string& text) {
  const auto has = [&](const char* part) { return text.contains(part); };
  return (has("PRIVATE KEY-----") || has("PRIVATE KEY BLOCK-----")) && has("-----END ");
}

// "export API_TOKEN=abc" in a profile, or "setenv API_TOKEN abc" in a module. A computed value is no secret.
bool gives_secret_to_variable(const std::string& line) {
  const auto words = split_at_any(line, " \t\"'=(),");
  const bool is_set = !words.empty() && (words[0] == "export" || words[0] == "setenv" || words[0] == "pushenv");
  const std::size_t name = is_set ? 1 : 0;
  return words.size() > name + 1 && (is_set || line.contains(words[0] + "=")) &&
         std::ranges::none_of(words[name], [](unsigned char c) { return std::islower(c) != 0 || c == '#'; }) &&
         gateway::is_secret_variable(words[name]) && words[name + 1].find_first_of("$`/") != 0;
}

bool line_has_secret(const std::string& line) {
  for (const auto* of_openssl : {"pass:insta", "= A challenge password", "= # disable PBM"}) {
    if (line.contains(of_openssl)) return false;  // every openssl.cnf has these examples
  }
  const auto value = line.find_first_not_of("=: \t\"'", line.find_first_of("=:"));
  const bool is_computed = value != std::string::npos && (line[value] == '$' || line[value] == '`');
  return gives_secret_to_variable(line) || (!is_computed && text_holds_password(line));
}

}  // namespace

void FileFilter::keep(const std::string& path) {
  for (const auto& name : {plain_path(path), real_path(path)}) {
    if (struct stat facts{}; ::lstat(name.c_str(), &facts) == 0) left_out_[name] = Why::kept;
  }
}

bool FileFilter::keep_matching(const std::string& pattern) {
  glob_t found{};
  ::glob(pattern.c_str(), 0, nullptr, &found);
  const std::vector<std::string> paths(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  keep(pattern);  // a real name may hold a wildcard's character
  for (const auto& path : paths) keep(path);
  return !paths.empty() || path_exists(pattern);
}

// Packages are full of examples with passwords. So only settings and local scripts are searched, and elsewhere the name
// of a file decides. A certificate has the name of a key, but is public.
bool FileFilter::is_secret(const std::string& file) const {
  const bool has_name_of_key = staging::holds_secrets(file);
  const bool is_searched = file.contains("/etc/") || is_within_any(file, searched_);
  if (!has_name_of_key && !is_searched && !file.ends_with(".key")) return false;
  const auto text = staging::read_file(file, searched_bytes_max);
  if (!text || text->contains('\0')) return has_name_of_key;
  if (has_private_key(*text)) return true;
  if (text->contains("-----BEGIN ") && (file.ends_with(".pem") || file.ends_with(".crt"))) return false;
  return has_name_of_key || (is_searched && std::ranges::any_of(split_at_any(*text, "\r\n"), line_has_secret));
}

bool FileFilter::passes(const std::string& path) {
  const auto leave_out = [&](Why why) { return left_out_.emplace(path, why), false; };
  struct stat facts {};
  if (left_out_.contains(path) || ::lstat(path.c_str(), &facts) != 0) return false;
  if (!S_ISDIR(facts.st_mode) && !S_ISREG(facts.st_mode)) return S_ISLNK(facts.st_mode);
  const mode_t rights = S_ISDIR(facts.st_mode) ? S_IROTH | S_IXOTH : S_IROTH;
  if ((facts.st_mode & rights) != rights || ::access(path.c_str(), S_ISDIR(facts.st_mode) ? R_OK | X_OK : R_OK) != 0)
    return leave_out(Why::closed);
  return S_ISREG(facts.st_mode) && is_secret(path) ? leave_out(Why::secret) : true;
}

bool FileFilter::passes_whole(const std::string& path) {
  for (auto slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (!passes(path.substr(0, slash))) return false;
  }
  return passes(path);
}

}  // namespace hansa::client
