#include "src/backends/slurm/fence.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "src/node/run/run_files.hpp"

namespace hansa {

// The owner's file holds a boot id and a counter, padded so that a rewrite needs no new disk space. One of these two
// words can stand in place of the boot id.
static constexpr const char* owner_has_stopped = "stopped";
static constexpr const char* owner_has_no_lock = "unlocked";
static constexpr std::size_t owner_file_bytes = 128;

static Fd open_owner_file(const std::string& path, int flags = 0) {
  return open_patiently([&] { return ::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | flags, 0600); });
}

Fence::Fence(const std::string& runs_folder, std::string boot)
    : folder_(runs_folder + "/.owner"), name_("/" + random_name()), boot_(std::move(boot)) {}

Fence::~Fence() {
  if (state_ == State::held) write(owner_has_stopped);
}

Fence::State Fence::look(Instant now) {
  if (state_ == State::lost || (looked_ && now - *looked_ < beat)) return state_;
  looked_ = now;
  return state_ = state_ == State::held ? hold() : try_to_take(now);
}

std::string Fence::owner() const {
  std::error_code error;
  const std::filesystem::directory_iterator first(folder_, error);
  return first == std::filesystem::directory_iterator() ? "" : first->path().string();
}

// Opens the file each time, because only then does a network file system show what another machine has done.
bool Fence::write(const std::string& boot) {
  const auto file = open_owner_file(folder_ + name_);
  auto text = boot + " " + std::to_string(++beats_);
  text.resize(owner_file_bytes, ' ');
  return file.valid() && ::pwrite(file.get(), text.data(), text.size(), 0) > 0;
}

// Lists the folder to find the owner, because an NFS client may still reach a renamed file by its old name.
Fence::State Fence::hold() {
  const auto path = owner();
  if (!path.empty() && path != folder_ + name_) return State::lost;
  if (!lock_.valid()) {
    lock_ = open_owner_file(folder_ + name_);
    if (::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0) lock_.reset();
  }
  const bool is_written = write(lock_.valid() ? boot_ : owner_has_no_lock);
  if (!is_written && path.empty()) make();  // somebody has deleted the owner's file
  return State::held;
}

// rename() replaces a folder only if it is empty, so of two daemons that try this, only one succeeds.
Fence::State Fence::make() {
  const auto draft = folder_ + "-" + name_.substr(1);
  lock_.reset();
  if (::mkdir(draft.c_str(), 0700) == 0 && open_owner_file(draft + name_, O_CREAT).valid() &&
      ::rename(draft.c_str(), folder_.c_str()) == 0)
    return State::held;
  std::error_code ignored;
  std::filesystem::remove_all(draft, ignored);
  return ::access(folder_.c_str(), F_OK) != 0 && errno == ENOENT ? State::unmade : State::watching;
}

Fence::State Fence::try_to_take(Instant now) {
  const auto path = owner();
  if (path.empty()) {
    const auto made = make();
    return made == State::held ? hold() : made;
  }
  auto file = open_owner_file(path);
  const auto text = read_file_at(AT_FDCWD, path.c_str(), owner_file_bytes).value_or("");
  const bool is_here = !boot_.empty() && text.starts_with(boot_ + " ");
  const bool has_stopped =
      text.starts_with(owner_has_stopped) || (is_here && ::flock(file.get(), LOCK_EX | LOCK_NB) == 0);
  const auto before = std::exchange(seen_, path + text);
  if (before != seen_) seen_since_ = now;
  if (!has_stopped && now - seen_since_ < silence)
    return state_ == State::refused || (!before.empty() && before != seen_) ? State::refused : State::watching;
  if (::rename(path.c_str(), (folder_ + name_).c_str()) != 0) return State::watching;
  file.reset();
  return hold();
}

}  // namespace hansa
