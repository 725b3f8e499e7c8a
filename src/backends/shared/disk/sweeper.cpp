#include "src/backends/shared/disk/sweeper.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "src/base/os/thread_name.hpp"

namespace hansa {

namespace fs = std::filesystem;

// Tools leave folders that not even their owner may change, such as caches of modules.
static void open_folders(const fs::path& folder) {
  ::chmod(folder.c_str(), S_IRWXU);
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    if (entry.symlink_status(ignored).type() == fs::file_type::directory) open_folders(entry.path());
  }
}

// A wrapper that has outlived its daemon may still add and remove its last files, and each of them ends a pass.
static std::error_code remove_changing_folder(const std::string& path) {
  constexpr int passes_max = 20;
  std::error_code error;
  for (int pass = 0; pass < passes_max; ++pass) {
    fs::remove_all(path, error);
    if (error != std::errc::directory_not_empty && error != std::errc::no_such_file_or_directory) break;
  }
  return error;
}

// What can't be deleted is tried again by the next daemon.
void delete_folder(const std::string& path) {
  auto error = remove_changing_folder(path);
  if (error != std::errc::permission_denied || ::geteuid() == 0) return;
  if (fs::symlink_status(path, error).type() != fs::file_type::directory) return;
  open_folders(path);
  remove_changing_folder(path);
}

Sweeper::Sweeper(std::function<void()> look, std::function<void(std::uint64_t)> free_space)
    : look_(std::move(look)), free_space_(std::move(free_space)), thread_(named_thread("sweeper", [this] { run(); })) {}

Sweeper::~Sweeper() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void Sweeper::sweep(std::string folder) {
  {
    const std::lock_guard lock(mutex_);
    folders_.push_back(std::move(folder));
  }
  changed_.notify_one();
}

void Sweeper::look_soon() {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(look_wanted_, true)) return;
  }
  changed_.notify_one();
}

void Sweeper::make_room(std::uint64_t bytes, std::function<void()> done) {
  {
    const std::lock_guard lock(mutex_);
    requests_.push_back(std::move(done));
    requested_bytes_ = std::max(requested_bytes_, bytes);
  }
  changed_.notify_one();
}

void Sweeper::run() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    if (!folders_.empty()) {
      const auto folder = std::move(folders_.front());
      folders_.pop_front();
      lock.unlock();
      delete_folder(folder);
      lock.lock();
    } else if (const auto due = look_wanted_ ? earliest_ : latest_; Clock::now() >= due) {
      look(lock);
    } else if (!requests_.empty()) {
      serve_requests(lock);
    } else {
      changed_.wait_until(lock, due);
    }
  }
}

void Sweeper::serve_requests(std::unique_lock<std::mutex>& lock) {
  auto requests = std::exchange(requests_, {});
  const auto bytes = std::exchange(requested_bytes_, 0);
  lock.unlock();
  free_space_(bytes);
  for (const auto& done : requests) done();
  requests.clear();
  lock.lock();
}

void Sweeper::look(std::unique_lock<std::mutex>& lock) {
  look_wanted_ = false;
  lock.unlock();
  const auto began = Clock::now();
  look_();
  const auto ended = Clock::now();
  lock.lock();
  earliest_ = ended + 9 * (ended - began);
  constexpr std::chrono::milliseconds pause_min(200), pause_max(2'000);
  latest_ = std::max(earliest_, ended + std::clamp(pause_.load(), pause_min, pause_max));
}

}  // namespace hansa
