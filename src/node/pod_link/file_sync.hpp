// Makes a folder like one on the other side of a channel. The puller asks for one folder's names at a time, and then
// for the files whose size, time or mode differ. So a broken transfer is taken up again by pulling once more.
//
// The puller trusts nothing that it is told: it follows no link, leaves no folder, and sets no set-id bit. Each file
// takes its name only when it is whole. Holes stay holes; hard links become copies.
//
// The memory of the server, and of a puller of newer files, does not grow with a folder's files.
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
  std::optional<std::vector<std::string>> patterns = {};  // other files stay at the puller as they are
  std::int64_t changed_since = 0;                         // so do those that changed before
  std::int64_t laid_out_at = 0;  // a file that changed later and has an earlier time is sent in any case
  std::function<bool(const std::string& path, bool is_folder)> leaves_out = {};  // as if no pattern selected it
};

// Until the puller is done. False when the connection broke.
bool serve_files(Channel& channel, const std::function<ServedFolder(const std::string& root)>& folder_called);

struct PullOptions {
  bool only_newer = false;  // else files that the other side lacks are deleted, and older ones are taken too
  bool is_synced = false;   // what came survives a power loss
  std::uint64_t free_bytes_min = 0;
  bool drops_unselected = false;  // files that the other side does not serve are deleted too
  std::string kept_folder = {};   // what is in it stays as it is
};

// Into `target`, which is made. `unreachable` when the connection broke, `overloaded` when the disk has no room.
Status pull_folder(Channel& channel, const std::string& root, const std::string& target,
                   const PullOptions& options = {});
bool end_pulling(Channel& channel);
// On the disk of this file. False with errno set.
bool has_room(int file, std::uint64_t free_bytes_min);

// Changes whenever something in the folder does. With a time, only files count that have changed since.
// With `logs_may_grow`, only the names of logs count.
std::string stamp_of_folder(const std::string& path, std::int64_t changed_since = 0, bool logs_may_grow = false);
std::int64_t file_clock_now();

}  // namespace hansa::kubernetes
