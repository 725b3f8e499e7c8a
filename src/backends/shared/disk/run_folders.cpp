#include "src/backends/shared/disk/run_folders.hpp"
#include "hansa/types/reason.hpp"
#include "src/node/run/run_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "src/base/os/spread_folders.hpp"

namespace hansa {

namespace fs = std::filesystem;

// Random, because other sites choose the keys of their runs.
static const StoreId& store_of_trials() {
  static const auto store = [] {
    StoreId drawn;
    ::arc4random_buf(drawn.bytes.data(), drawn.bytes.size());
    return drawn;
  }();
  return store;
}

RunKey next_trial_run() {
  static std::atomic<std::uint64_t> count = 0;
  return {.job = {.store = store_of_trials(), .number = ++count}, .epoch = {1}};
}

bool is_trial(const RunKey& run) {
  return run.job.store == store_of_trials();
}

RunFolders::RunFolders(std::string state_folder) {
  std::error_code error;
  const auto absolute = fs::absolute(state_folder, error);
  root_ = (error ? fs::path(state_folder) : absolute.lexically_normal()) / "runs";
  aside_ = root_ + "/.aside";
}

static Status make_folder(const std::string& path, mode_t mode) {
  if (::mkdir(path.c_str(), mode) == 0) {
    if (::chmod(path.c_str(), mode) == 0) return success();  // whatever the umask is
  } else if (errno == EEXIST) {
    return success();
  }
  const auto kind = errno == ENOSPC || errno == EDQUOT ? ErrorKind::overloaded : ErrorKind::internal;
  return make_error(kind, {ReasonCode::run_folder_not_created, {{"path", path}, {"error", std::strerror(errno)}}});
}

// Others may pass through but not look around.
Status RunFolders::make_root() const {
  std::error_code ignored;  // make_folder() says what is wrong
  fs::create_directories(fs::path(root_).parent_path(), ignored);
  auto made = make_folder(root_, 0711);
  if (made) spread_folders_in(root_);
  if (made) made = make_folder(calls(), 0700);
  return made ? make_folder(aside_, 0700) : made;
}

Status RunFolders::make(const RunKey& run) const {
  const auto folder = of(run);
  for (const auto& [path, mode] : {std::pair{folder, 0711}, {folder + "/work", 0700}, {folder + "/control", 0711}}) {
    auto made = make_folder(path, static_cast<mode_t>(mode));
    if (!made) return made;
  }
  return success();
}

std::vector<RunKey> RunFolders::all() const {
  std::vector<RunKey> runs;
  std::error_code error;
  fs::directory_iterator entries(root_, error);
  while (error && paused_for_descriptors(error.value())) entries = fs::directory_iterator(root_, error);
  for (const auto& entry : entries) {
    if (const auto run = parse_run_file_name(entry.path().filename().string())) runs.push_back(*run);
  }
  std::sort(runs.begin(), runs.end());
  return runs;
}

std::optional<std::string> RunFolders::set_aside(const RunKey& run, const std::string& part) const {
  const auto source = part.empty() ? of(run) : of(run) + "/" + part;
  const auto target = aside_ + "/" + file_name(run) + part;
  std::error_code error;
  fs::rename(source, target, error);
  if (error && error != std::errc::no_such_file_or_directory && fs::exists(target)) {
    fs::remove_all(target, error);  // the same run was forgotten before and made again
    fs::rename(source, target, error);
  }
  if (error) return std::nullopt;
  return target;
}

void RunFolders::keep_home(const RunKey& run) const {
  const auto home = tmp_of(run) + "/home";
  if (::rmdir(home.c_str()) != 0 && errno == ENOTEMPTY) ::rename(home.c_str(), kept_home_of(run).c_str());
}

bool RunFolders::lacks_work(const RunKey& run) const {
  return ::access((control_of(run) + "/status").c_str(), F_OK) == 0 && ::access(work_of(run).c_str(), F_OK) != 0;
}

std::vector<std::string> RunFolders::left_aside() const {
  std::vector<std::string> folders;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(aside_, error)) folders.push_back(entry.path().string());
  for (const auto& entry : fs::directory_iterator(root_, error)) {
    if (entry.path().filename().native().starts_with(trial_prefix)) folders.push_back(entry.path().string());
  }
  return folders;
}

}  // namespace hansa
