#include "src/files/merge/git_settings.hpp"

#include <algorithm>
#include <utility>

#include "hansa/types/letter_case.hpp"
#include "src/base/text/split.hpp"

namespace hansa::staging {
namespace {

// Sections and their keys, with a blank before and behind each key.
constexpr std::pair<std::string_view, std::string_view> harmless_keys[] = {
    {"branch", " merge pushremote rebase remote "},
    {"core",
     " autocrlf bare eol filemode ignorecase logallrefupdates precomposeunicode quotepath repositoryformatversion "
     "sparsecheckout sparsecheckoutcone symlinks "},
    {"extensions", " objectformat partialclone refstorage worktreeconfig "},
    {"fetch", " prune "},
    {"gc", " auto "},
    {"index", " sparse version "},
    {"init", " defaultbranch "},
    {"lfs", " access repositoryformatversion "},
    {"pull", " ff rebase "},
    {"push", " autosetupremote default "},
    {"remote", " fetch mirror partialclonefilter promisor prune push pushurl tagopt url "},
    {"submodule", " active branch url "},
    {"user", " email name "}};

bool is_literal(std::string_view text) {
  return std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; });
}

// The harmless keys of the section that `[name]` or `[name "subsection"]` opens. Empty for any other header.
std::string_view keys_below(std::string_view header) {
  const auto name = header.substr(1, header.find_first_of(" ]") - 1);
  const auto rest = header.substr(1 + name.size());
  const bool has_subsection = rest.size() >= 4 && rest.starts_with(" \"") && rest.ends_with("\"]") &&
                              is_literal(rest.substr(2, rest.size() - 4));
  if (rest != "]" && !has_subsection) return {};
  const auto wanted = in_lower_case(name);
  for (const auto& [section, keys] : harmless_keys) {
    if (section == wanted) return keys;
  }
  return {};
}

// "ext::COMMAND" is an address that starts a program, and "-oProxyCommand=…" an option of ssh.
bool is_harmless_setting(std::string_view line, std::string_view keys) {
  const auto equals = line.find('=');
  const auto key = in_lower_case(trimmed(line.substr(0, equals)));
  const auto value = equals == line.npos ? std::string_view() : trimmed(line.substr(equals + 1));
  return key.find(' ') == key.npos && keys.find(" " + key + " ") != keys.npos && is_literal(value) &&
         value.find("::") == value.npos && (!value.starts_with('-') || key == "tagopt");
}

}  // namespace

GitSettings harmless_git_settings(std::string_view config) {
  GitSettings kept;
  std::string_view keys;
  if (config.starts_with("\xEF\xBB\xBF")) config.remove_prefix(3);
  while (!config.empty()) {
    const auto end = std::min(config.find('\n'), config.size() - 1) + 1;
    const auto line = trimmed(config.substr(0, config[end - 1] == '\n' ? end - 1 : end));
    config.remove_prefix(end);
    if (line.empty() || line.front() == '#' || line.front() == ';') continue;
    const bool is_header = line.front() == '[';
    if (is_header) keys = keys_below(line);
    if (is_header ? !keys.empty() : is_harmless_setting(line, keys)) {
      kept.text.append(is_header ? "" : "\t").append(line).append("\n");
    } else {
      ++kept.lines_left_out;
    }
  }
  return kept;
}

}  // namespace hansa::staging
