// Who jobs run as, and whether that user can reach its folder.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa {

struct Account {
  bool switch_user = false;  // false: jobs run as whoever runs the daemon
  std::string name;          // empty when the system does not know the user
  std::string shell = "/bin/sh";
  uid_t uid = 0;
  gid_t gid = 0;
  std::vector<gid_t> groups;
  std::string home;
};

// Of any user, root too. It may ask a directory across the network.
std::optional<Account> find_account(const std::string& name);
std::set<std::string> group_names_of(const std::string& user);

// `run_as` empty: `guest_user` when started as root. Root itself is refused, and so is any other user unless started as
// root.
Result<Account> resolve_account(const std::string& run_as, const std::string& guest_user);

// With `group` as its primary group, if it is a member.
Account with_group(Account account, std::int64_t group);

// The first folder on the way to `path` that the account can't pass through; empty when it can reach it.
std::string closed_folder_on_the_way(const Account& account, const std::string& path);

// By the modes of the folder and of those above it. The daemon's own user is taken to be able to.
bool may_write_in(const Account& account, const std::string& folder);

}  // namespace hansa
