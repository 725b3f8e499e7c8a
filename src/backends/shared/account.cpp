#include "src/backends/shared/account.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "hansa/types/reason.hpp"

namespace hansa {

static std::vector<gid_t> groups_of(const char* user, gid_t group) {
  std::vector<gid_t> groups(64);
  int count = static_cast<int>(groups.size());
  if (::getgrouplist(user, group, groups.data(), &count) < 0) {
    groups.resize(static_cast<std::size_t>(count));
    ::getgrouplist(user, group, groups.data(), &count);
  }
  groups.resize(static_cast<std::size_t>(count));
  return groups;
}

// Accounts of services have a shell that only refuses to log in.
static std::string shell_of(const passwd& entry) {
  const std::string shell = entry.pw_shell;
  return shell.empty() || shell.ends_with("/nologin") || shell.ends_with("/false") ? "/bin/sh" : shell;
}

static Account own_account() {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16384> buffer;
  ::getpwuid_r(::geteuid(), &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr) return {};
  Account account;
  account.name = found->pw_name;
  account.shell = shell_of(*found);
  account.home = found->pw_dir;
  return account;
}

std::optional<Account> find_account(const std::string& name) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16384> buffer;
  ::getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr) return std::nullopt;
  return Account{.switch_user = true,
                 .name = name,
                 .shell = shell_of(*found),
                 .uid = found->pw_uid,
                 .gid = found->pw_gid,
                 .groups = groups_of(name.c_str(), found->pw_gid),
                 .home = found->pw_dir};
}

std::set<std::string> group_names_of(const std::string& user) {
  const auto account = find_account(user).value_or(Account());
  std::vector<char> buffer(std::size_t{1} << 20);  // an entry lists all members
  std::set<std::string> names;
  for (const auto id : account.groups) {
    group entry{};
    group* found = nullptr;
    ::getgrgid_r(id, &entry, buffer.data(), buffer.size(), &found);
    if (found != nullptr) names.insert(found->gr_name);
  }
  return names;
}

Result<Account> resolve_account(const std::string& run_as, const std::string& guest_user) {
  const bool root = ::geteuid() == 0;
  if (run_as.empty() && !root) return own_account();
  const std::string name = run_as.empty() ? guest_user : run_as;
  const auto found = find_account(name);
  if (!found) return usage_error({ReasonCode::account_unknown, {{"user", name}}});
  if (found->uid == 0) return usage_error(ReasonCode::account_is_root);
  if (!root) {
    if (found->uid == ::geteuid()) return own_account();
    return usage_error({ReasonCode::account_needs_root, {{"user", name}}});
  }
  return *found;
}

Account with_group(Account account, std::int64_t group) {
  const auto found = std::find(account.groups.begin(), account.groups.end(), group);
  if (found != account.groups.end()) account.gid = *found;
  return account;
}

// `rights` as those of others: S_IXOTH.
static bool has_rights(const Account& account, const struct stat& facts, mode_t rights) {
  const auto& groups = account.groups;
  const bool member =
      facts.st_gid == account.gid || std::find(groups.begin(), groups.end(), facts.st_gid) != groups.end();
  const int shift = facts.st_uid == account.uid ? 6 : member ? 3 : 0;
  return (facts.st_mode >> shift & rights) == rights;
}

std::string closed_folder_on_the_way(const Account& account, const std::string& path) {
  if (!account.switch_user) return {};
  std::filesystem::path walked;
  for (const auto& part : std::filesystem::path(path)) {
    walked /= part;
    struct stat facts {};
    if (::stat(walked.c_str(), &facts) == 0 && S_ISDIR(facts.st_mode) && !has_rights(account, facts, S_IXOTH))
      return walked;
  }
  return {};
}

bool may_write_in(const Account& account, const std::string& folder) {
  struct stat facts {};
  return !account.switch_user || (closed_folder_on_the_way(account, folder).empty() &&
                                  ::stat(folder.c_str(), &facts) == 0 && has_rights(account, facts, S_IRWXO));
}

}  // namespace hansa
