#include "src/backends/kubernetes/checkpoint_shards.hpp"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>

#include "src/files/beneath.hpp"
#include "src/files/files.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/folder_entries.hpp"

namespace hansa::kubernetes {
namespace {

// How long to wait for the other pods' shards after one pod has saved. The long wait applies if more are expected.
constexpr std::int64_t short_patience_us = 5'000'000, long_patience_us = 300'000'000;

enum class EmptyFolders { kept, dropped };
bool link_files(int from, int to, EmptyFolders empty);

bool link_folder(int from, int to, const FileEntry& entry, EmptyFolders empty) {
  const bool is_new = ::mkdirat(to, entry.name.c_str(), 0700) == 0;
  if (!is_new && errno != EEXIST) return false;
  const Fd target = enter_folder(to, entry.name);
  struct stat before {};
  if (::fstat(target.get(), &before) != 0) return !is_new;  // another pod has a file of that name
  if (!link_files(enter_folder(from, entry.name).get(), target.get(), empty)) return false;
  set_mode_and_time(target.get(), is_new ? entry : FileEntry::of({}, before));
  if (is_new && empty == EmptyFolders::dropped) ::unlinkat(to, entry.name.c_str(), AT_REMOVEDIR);
  return true;
}

bool link_file(int from, int to, const FileEntry& entry) {
  const char* name = entry.name.c_str();
  if (struct stat there{}; ::fstatat(to, name, &there, AT_SYMLINK_NOFOLLOW) == 0) {
    if (S_ISDIR(there.st_mode) || nanoseconds_of(there.st_mtim) >= entry.modified) return true;
    ::unlinkat(to, name, 0);
  }
  return ::linkat(from, name, to, name, 0) == 0;
}

bool link_files(int from, int to, EmptyFolders empty) {
  for (FolderNames names(from); const char* name = names.next();) {
    struct stat facts {};
    if (::fstatat(from, name, &facts, AT_SYMLINK_NOFOLLOW) != 0) return false;
    const auto entry = FileEntry::of(name, facts);
    if (!(S_ISDIR(entry.mode) ? link_folder(from, to, entry, empty) : link_file(from, to, entry))) return false;
  }
  return errno == 0;
}

// NFS does not support RENAME_EXCHANGE, so the fallback swaps the folders with three renames.
bool exchange_folders(const std::string& path, int parent, const std::string& name) {
  if (::renameat2(AT_FDCWD, path.c_str(), parent, name.c_str(), RENAME_EXCHANGE) == 0) return true;
  const auto older = path + ".older";
  ::renameat(parent, name.c_str(), AT_FDCWD, older.c_str());
  if (::renameat(AT_FDCWD, path.c_str(), parent, name.c_str()) != 0) return false;
  ::rename(older.c_str(), path.c_str());
  return true;
}

// A file with one link has just arrived. The other files are hard links into the pod's last state.
StateFiles files_of_state(const std::string& folder) {
  StateFiles files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (struct stat facts{}; ::lstat(at->path().c_str(), &facts) == 0 && !S_ISDIR(facts.st_mode))
      files[std::hash<std::string>{}(at->path())] =
          facts.st_nlink == 1 ? std::optional<std::uint64_t>(facts.st_size) : std::nullopt;
  }
  return files;
}

}  // namespace

std::string plain_checkpoint_path(const std::string& checkpoint) {
  return std::filesystem::path("./" + checkpoint + "/").lexically_normal().parent_path();
}

// If the job has removed its checkpoint folder, nothing is swapped, and that counts as success.
bool exchange_checkpoint(const std::string& run_folder, const std::string& checkpoint, const std::string& state) {
  const std::filesystem::path path = plain_checkpoint_path(checkpoint);
  Fd parent = open_folder(run_folder + "/work");
  if (path.has_parent_path()) parent = staging::open_beneath(parent.get(), path.parent_path(), O_RDONLY | O_DIRECTORY);
  const std::string name = path.filename();
  struct stat facts {};
  if (::fstatat(parent.get(), name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISDIR(facts.st_mode)) return true;
  ::chmod(state.c_str(), facts.st_mode & 0777);
  return exchange_folders(state, parent.get(), name);
}

// An earlier daemon may have left states that it had not joined yet, so a round begins if their folder exists.
CheckpointShards::CheckpointShards(std::string run_folder, std::string checkpoint, std::size_t pods)
    : run_folder_(std::move(run_folder)), checkpoint_(std::move(checkpoint)), shards_(pods) {
  if (open_folder(folder_).valid()) begin_round();
}

void CheckpointShards::remove(const std::string& run_folder) {
  remove_entry(AT_FDCWD, run_folder + place_in_run);
}

Fd CheckpointShards::fresh_folder(const std::string& name) const {
  remove_entry(AT_FDCWD, folder_ + "/" + name);
  auto made = staging::make_folder(folder_ + "/" + name);
  return made ? std::move(*made) : Fd();
}

// Until a pod has saved, its state is empty. Pod 0 instead begins with the checkpoint that the run was given.
Fd CheckpointShards::last_state_of(std::size_t pod) const {
  const auto path = folder_ + "/" + std::to_string(pod);
  if (Fd state = open_folder(path); state.valid()) return state;
  Fd first = fresh_folder("first");
  const Fd given = staging::open_beneath(open_folder(run_folder_ + "/work").get(), checkpoint_, O_RDONLY | O_DIRECTORY);
  if (pod == 0 && given.valid() && !link_files(given.get(), first.get(), EmptyFolders::kept)) return {};
  return ::rename((folder_ + "/first").c_str(), path.c_str()) == 0 ? std::move(first) : Fd();
}

// The new state begins as hard links to the last one. That is safe, because pull_folder() never writes into a file.
bool CheckpointShards::take(std::size_t pod, Channel& channel, std::uint64_t free_bytes_min) {
  const auto name = std::to_string(pod), arriving = folder_ + "/arriving-" + name;
  std::unique_lock lock(mutex_);
  link_files(last_state_of(pod).get(), fresh_folder("arriving-" + name).get(), EmptyFolders::kept);
  lock.unlock();
  const PullOptions options{.is_synced = true, .free_bytes_min = free_bytes_min, .drops_unselected = true};
  if (!pull_folder(channel, "checkpoint", arriving, options) || !end_pulling(channel) || !channel.receive())
    return false;
  const auto files = files_of_state(arriving);
  lock.lock();
  if (!exchange_folders(arriving, AT_FDCWD, folder_ + "/" + name)) return false;
  note_state(pod, files);
  begin_round();
  lock.unlock();
  remove_entry(AT_FDCWD, arriving);
  return true;
}

// A shard counts as changed only if a file has arrived; a new folder is not enough. It also counts as changed if its
// pod has no files left, which means that the pod has handed them to pod 0 at the end of a job step.
void CheckpointShards::note_state(std::size_t pod, const StateFiles& files) {
  auto& shard = shards_[pod];
  shard.confirmed = 0;
  if (pod > 0 && files.empty()) shard.is_new = true;
  std::erase_if(shard.files, [&](const auto& file) { return !files.contains(file.first); });
  for (const auto& [path, arrived_bytes] : files) {
    if (!arrived_bytes) continue;
    shard.size.add(path, *arrived_bytes);
    shard.files.insert_or_assign(path, shard.files.contains(path) ? Saved::settled : Saved::once);
    shard.has_saved = shard.is_new = true;
  }
}

// Decides which pods the checkpoint waits for. Ranks finish at different times, and in many jobs only one saves. So a
// pod that has never saved is waited for only until the other pods have saved each of their new files a second time.
void CheckpointShards::begin_round() {
  const auto has_new_file = [](const Shard& shard) {
    return std::ranges::any_of(shard.files, [](const auto& file) { return file.second == Saved::once; });
  };
  const bool have_gone_on =
      std::ranges::any_of(shards_, &Shard::has_saved) && std::ranges::none_of(shards_, has_new_file);
  double growth = 0;
  for (const auto& shard : shards_) growth = std::max(growth, shard.size.growth());
  for (auto& shard : shards_) {
    shard.is_awaited =
        shard.is_new ? !shard.files.empty() && shard.size.is_partial(growth) : shard.has_saved || !have_gone_on;
  }
  // A much larger file restarts the wait for the other pods, since the earlier file may have been a log, not a shard.
  if (new_since_us_ == INT64_MAX || growth > ShardSize::tolerance * growth_) {
    new_since_us_ = boottime_us();
    growth_ = growth;
  }
  due_us_ = new_since_us_ + (std::ranges::all_of(shards_, &Shard::is_new) ? 0 : short_patience_us);
  overdue_us_ = new_since_us_ + long_patience_us;
  ++round_;
}

// Read the round before the deadlines, so that a new round is never compared with the deadlines of the previous one.
std::int64_t CheckpointShards::round_due(std::int64_t now_us) const {
  const auto round = round_.load();
  const auto owes = [](const Shard& shard) { return shard.is_awaited && !shard.is_idle; };
  return now_us >= (std::ranges::any_of(shards_, owes) ? overdue_us_ : due_us_) ? round : 0;
}

Status CheckpointShards::confirm(std::size_t pod, std::int64_t round) {
  const std::lock_guard lock(mutex_);
  shards_[pod].confirmed = round;
  const auto is_unchanged = [this](const Shard& shard) { return shard.confirmed >= round_; };
  if (new_since_us_ == INT64_MAX || !std::ranges::all_of(shards_, is_unchanged)) return success();
  if (!join()) return staging::file_error(ReasonCode::path_not_written, checkpoint_, errno);
  for (auto& shard : shards_) {
    shard.is_new = false;
    shard.size.settle();
    for (auto& file : shard.files) file.second = Saved::settled;
  }
  overdue_us_ = due_us_ = new_since_us_ = INT64_MAX;
  return success();
}

bool CheckpointShards::join() {
  const Fd joined = fresh_folder("joined");
  for (std::size_t pod = 0; pod < shards_.size(); ++pod) {
    const auto empty = pod == 0 ? EmptyFolders::kept : EmptyFolders::dropped;
    if (!link_files(last_state_of(pod).get(), joined.get(), empty)) return false;
  }
  if (::fsync(joined.get()) != 0 || !exchange_checkpoint(run_folder_, checkpoint_, folder_ + "/joined")) return false;
  remove_entry(AT_FDCWD, folder_ + "/joined");
  return true;
}

}  // namespace hansa::kubernetes
