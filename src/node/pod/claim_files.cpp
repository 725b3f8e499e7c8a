#include "src/node/pod/claim_files.hpp"

#include <fcntl.h>

#include <algorithm>
#include <sstream>

#include "src/files/files.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/folder_entries.hpp"

namespace hansa::kubernetes {
namespace {

bool is_whole_volume(const std::string& folder) {
  return ::access((folder + "/whole").c_str(), F_OK) == 0;
}

// Also makes the volume readable by all, because the pods of another pool may run as another user.
Status mark_as_whole(const std::string& folder) {
  const bool is_marked = ::chmod(folder.c_str(), 0755) == 0 && ::chmod((folder + "/files").c_str(), 0755) == 0 &&
                         Fd(::open((folder + "/whole").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644)).valid();
  return is_marked ? success() : staging::file_error(ReasonCode::path_not_written, folder, errno);
}

// An incomplete volume is deleted first: a killed pod may have left drafts, or files that never reached the disk.
Status fill_volume(Channel& channel, int number, const std::string& folder) {
  if (is_whole_volume(folder)) return success();
  remove_entry(AT_FDCWD, folder);
  auto pulled =
      pull_folder(channel, std::to_string(number), folder + "/files", {.only_newer = true, .is_synced = true});
  if (pulled) return mark_as_whole(folder);
  // Do not clean up after losing the daemon: it may have started another pod, which now writes to this folder.
  if (pulled.error().kind != ErrorKind::unreachable) remove_entry(AT_FDCWD, folder);
  return pulled;
}

}  // namespace

Status fill_claim(Channel& channel, const std::string& claim, const std::string& fills, const std::string& removes) {
  std::istringstream to_remove(removes), to_fill(fills);
  for (std::string name; to_remove >> name;) {
    ::unlink((claim + "/" + name + "/whole").c_str());
    remove_entry(AT_FDCWD, claim + "/" + name);
  }
  int number = 0;
  for (std::string name; to_fill >> name; ++number) {
    if (auto filled = fill_volume(channel, number, claim + "/" + name); !filled) return filled;
  }
  return success();
}

bool has_only_whole_volumes(const std::string& claim) {
  const auto is_whole = [&](const std::string& name) { return is_whole_volume(claim + "/" + name); };
  return std::ranges::all_of(staging::names_in(open_folder(claim).get()), is_whole);
}

}  // namespace hansa::kubernetes
