// An identity that tells a file or folder from another one that was later created under the same name.
//
// The inode's number is not enough: a new folder often gets that of the one just removed. The device's number is left
// out, since it differs between machines and over a reboot.
#pragma once

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "src/base/os/fd.hpp"

namespace hansa {

// FUSE, FAT, exFAT, CIFS and SMB 2 may number their files anew at each mount.
inline constexpr std::uint32_t renumbering_file_systems[] = {0x65735546, 0x4d44, 0x2011bab0, 0xff534d42, 0xfe534d42};

inline std::uint32_t file_system_of(int file) {
  struct statfs facts {};
  // Before Linux 3.12, fstatfs() refuses a descriptor of O_PATH.
  const bool is_known =
      ::fstatfs(file, &facts) == 0 || ::statfs(("/proc/self/fd/" + std::to_string(file)).c_str(), &facts) == 0;
  return is_known ? static_cast<std::uint32_t>(facts.f_type) : 0;
}

// A hash of the file's handle, which includes the inode's generation. NFS offers handles, but no birth time.
inline std::string file_handle_text(int file) {
  alignas(file_handle) char room[sizeof(file_handle) + MAX_HANDLE_SZ] = {};
  auto* handle = reinterpret_cast<file_handle*>(room);
  handle->handle_bytes = MAX_HANDLE_SZ;
  int mount = 0;
  if (::name_to_handle_at(file, "", handle, &mount, AT_EMPTY_PATH) != 0) return {};
  std::uint64_t hash = 0;
  for (const char byte : std::string_view(room + sizeof(file_handle), handle->handle_bytes))
    hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  return std::to_string(hash);
}

inline Fd open_path_of_folder(const std::string& folder) {
  return Fd(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
}

// Returns "INODE/METHOD=VALUE" for an open file, or "" on a file system whose inode numbers change between mounts.
inline std::string file_identity(int file) {
  struct statx facts {};
  const auto type = file_system_of(file);
  if (std::ranges::count(renumbering_file_systems, type) > 0) return {};
  if (::statx(file, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &facts) != 0) return {};
  const auto head = std::to_string(facts.stx_ino) + "/" + std::to_string(type);
  if ((facts.stx_mask & STATX_BTIME) != 0)
    return head + "b=" + std::to_string(facts.stx_btime.tv_sec) + "." + std::to_string(facts.stx_btime.tv_nsec);
  const auto handle = file_handle_text(file);
  return head + (handle.empty() ? "=" : "h=" + handle);
}

// Also true if either identity is unknown. If two machines used different methods, only the inodes are compared.
inline bool may_be_same_file(std::string_view identity, std::string_view other) {
  const auto agree_up_to = [&](char end) {
    return identity.substr(0, identity.find(end)) == other.substr(0, other.find(end));
  };
  return identity.empty() || other.empty() || identity == other || (agree_up_to('/') && !agree_up_to('='));
}

// Returns a folder's identity. On overlayfs the first write would change it, so a no-op chown forces the copy-up first.
inline std::string lasting_folder_identity(const std::string& folder) {
  const Fd opened = open_path_of_folder(folder);
  if (file_system_of(opened.get()) == OVERLAYFS_SUPER_MAGIC &&
      ::fchownat(opened.get(), "", static_cast<uid_t>(-1), static_cast<gid_t>(-1), AT_EMPTY_PATH) != 0)
    return {};
  return file_identity(opened.get());
}

// Whether the folder with this identity was removed, or another one took its path.
inline bool folder_is_gone(const std::string& folder, std::string_view identity) {
  const Fd opened = open_path_of_folder(folder);
  if (!opened.valid()) return errno == ENOENT || errno == ENOTDIR;
  return !may_be_same_file(identity, file_identity(opened.get()));
}

}  // namespace hansa
