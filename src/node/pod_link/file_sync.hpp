// Makes a folder like one on the other side of a channel. The puller asks for one folder's names at a time, and then
// for the files whose size, time or mode differ. So a broken transfer is taken up again by pulling once more.
//
// The puller trusts nothing that it is told: it follows no link, leaves no folder, and sets no set-id bit. Each file
// takes its name only when it is whole. Holes stay holes; hard links become copies.
//
// The server needs no more memory for a folder with many files. Nor does a puller with `only_newer`.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/node/channel/channel.hpp"

namespace hansa::kubernetes {

// Times are nanoseconds of the wall clock.
struct ServedFolder {
  std::string path;                                       // empty: there is none of that name
  std::optional<std::vector<std::string>> patterns = {};  // globs to serve; the puller keeps its other files
  std::int64_t changed_since = 0;                         // files last changed before this are not served
  std::int64_t laid_out_at = 0;  // when the inputs arrived; a file changed since then but backdated is always sent
  std::function<bool(const std::string& path, bool is_folder)> leaves_out = {};  // as if no pattern selected it
};

// Answers the puller's requests until it calls end_pulling(). Returns false if the connection broke.
bool serve_files(Channel& channel, const std::function<ServedFolder(const std::string& root)>& folder_called);

struct PullOptions {
  bool only_newer = false;  // else files that the other side lacks are deleted, and older ones are taken too
  bool is_synced = false;   // sync the pulled files, so that they survive a power loss
  std::uint64_t free_bytes_min = 0;
  bool drops_unselected = false;  // files that the other side does not serve are deleted too
  std::string kept_folder = {};   // a subfolder whose content is left as it is
};

// Creates `target` if needed. Errors: `unreachable` if the connection broke, `overloaded` if the disk is full.
Status pull_folder(Channel& channel, const std::string& root, const std::string& target,
                   const PullOptions& options = {});
bool end_pulling(Channel& channel);
// Whether the file system of `file` has at least `free_bytes_min` free. If not, errno is ENOSPC.
bool has_room(int file, std::uint64_t free_bytes_min);

// A fingerprint that changes whenever something in the folder does. With `changed_since`, only files changed since then
// count. Files that `may_grow` count by their names alone; it gets their paths within the folder.
std::string stamp_of_folder(const std::string& path, std::int64_t changed_since = 0,
                            const std::function<bool(const std::string&)>& may_grow = {});
std::int64_t file_clock_now();

}  // namespace hansa::kubernetes
