// A cached volume lies in a folder that only the daemon may enter. A backend opens that folder to a job's account.
#pragma once

#include <endian.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <set>
#include <string>

namespace hansa {

inline constexpr const char* access_acl_name = "system.posix_acl_access";

inline std::set<uid_t> users_in_acl(const std::string& path) {
  std::string acl(8'192, '\0');
  const auto size = ::getxattr(path.c_str(), access_acl_name, acl.data(), acl.size());
  acl.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  std::set<uid_t> users;
  posix_acl_xattr_entry entry{};
  for (auto at = sizeof(posix_acl_xattr_header); at + sizeof entry <= acl.size(); at += sizeof entry) {
    std::memcpy(&entry, acl.data() + at, sizeof entry);
    if (le16toh(entry.e_tag) == ACL_USER) users.insert(le32toh(entry.e_id));
  }
  return users;
}

inline std::string acl_to_enter(const std::set<uid_t>& users) {
  const posix_acl_xattr_header header{htole32(POSIX_ACL_XATTR_VERSION)};
  std::string acl(reinterpret_cast<const char*>(&header), sizeof header);
  const auto add = [&](std::uint16_t tag, std::uint16_t rights, uid_t id = ~0u) {
    const posix_acl_xattr_entry entry{htole16(tag), htole16(rights), htole32(id)};
    acl.append(reinterpret_cast<const char*>(&entry), sizeof entry);
  };
  add(ACL_USER_OBJ, ACL_READ | ACL_WRITE | ACL_EXECUTE);
  for (const auto user : users) add(ACL_USER, ACL_EXECUTE, user);
  add(ACL_GROUP_OBJ, 0);
  add(ACL_MASK, ACL_EXECUTE);
  add(ACL_OTHER, 0);
  return acl;
}

// Lets `user` enter the parent of `folder`, a StagedVolume::folder. Without ACLs all users may then enter, and only the
// folder's random name protects it. Not thread-safe. Returns false with errno set on failure.
inline bool open_volume_to(const std::string& folder, uid_t user) {
  if (user == ::geteuid()) return true;
  const auto parent = folder.substr(0, folder.rfind('/'));
  auto users = users_in_acl(parent);
  if (!users.insert(user).second) return true;
  const auto acl = acl_to_enter(users);
  if (::setxattr(parent.c_str(), access_acl_name, acl.data(), acl.size(), 0) == 0) return true;
  return errno == ENOTSUP && ::chmod(parent.c_str(), 0711) == 0;
}

inline bool close_volume_to(const std::string& folder, uid_t user) {
  const auto parent = folder.substr(0, folder.rfind('/'));
  auto users = users_in_acl(parent);
  if (users.erase(user) == 0) return true;
  const auto acl = acl_to_enter(users);
  return ::setxattr(parent.c_str(), access_acl_name, acl.data(), acl.size(), 0) == 0;
}

}  // namespace hansa
