#include "src/clients/command/submit/shown_folders.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <memory>
#include <mutex>
#include <thread>

#include "hansa/types/misses.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/clients/command/submit/temporary_paths.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr const char* shown_in_home =
    ".config .local .local/share .local/lib .cache R .config/matplotlib .config/git .config/pip .matplotlib";
constexpr const char* tops_of_user_folders = "/scratch /data /work /project /projects /gpfs /lustre /nfs /share /mnt";

struct FolderCandidate {
  std::string path;
  std::string shown_as = {};  // empty: by its path
};

// Whether looking at the path would make the automounter mount something. A file system that it has mounted already
// follows the automounter's own entry in the table.
bool waits_for_automounter(const std::string& path, const std::vector<std::vector<std::string>>& mounts) {
  const std::vector<std::string>* innermost = nullptr;
  for (const auto& fields : mounts) {
    if (fields.size() < 3 || !path_is_within(path, fields[1])) continue;
    if (innermost == nullptr || fields[1].size() >= (*innermost)[1].size()) innermost = &fields;
  }
  return innermost != nullptr && (*innermost)[2] == "autofs";
}

// The most useful come first, because there may be too many.
std::vector<FolderCandidate> candidates_to_show(const FolderClues& clues) {
  std::vector<FolderCandidate> all;
  const auto add_named_in = [&](const std::string& text) {
    for (const auto& word : split_at_any(text, ":;,= \t\r\n\"'()")) {
      if (word.starts_with('/') && !word.starts_with("//")) all.push_back({plain_path(word)});
    }
  };
  for (const auto& name : split_at_any(shown_in_home, " "))
    all.push_back({staging::join_paths(clues.home, name), "~/" + name});
  if (const auto search = clues.variables.find("PATH"); search != clues.variables.end()) add_named_in(search->second);
  for (const auto& top : split_at_any(clues.user.empty() ? "" : tops_of_user_folders, " "))
    all.push_back({staging::join_paths(top, clues.user)});
  for (const auto& file : clues.settings) add_named_in(small_text_file(file));
  for (const auto& [name, value] : clues.variables) {
    if (!name.starts_with('_') && !name.starts_with("BASH_FUNC_") && !name.starts_with("HANSA_") &&
        !is_among(name, " OLDPWD PATH PWD ") && !gateway::is_secret_variable(name))
      add_named_in(value);
  }
  if (const auto root = staging::open_folder(clues.root)) {
    for (const auto& name : staging::names_in(root->get())) all.push_back({std::filesystem::path(clues.root) / name});
  }
  return all;
}

bool may_be_shown(const std::string& path, const FolderClues& clues) {
  return !is_system_path(path) && !path_is_within(path, clues.job_folder) && !path_is_within(clues.home, path) &&
         !is_in_temporary_folder(path) && !staging::holds_secrets(path) && is_utf8(path) &&
         std::ranges::none_of(path, [](unsigned char c) { return c < ' '; });
}

// What a thread has found so far. The thread may outlive its caller.
struct FolderProbe {
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<std::string> found;
  bool has_ended = false;

  // Of a file, its folder is shown.
  void look_at(const std::vector<FolderCandidate>& candidates, const FolderClues& clues) {
    for (const auto& each : candidates) {
      struct stat facts {};
      if (::stat(each.path.c_str(), &facts) != 0 || (!S_ISDIR(facts.st_mode) && !each.shown_as.empty())) continue;
      const auto folder = S_ISDIR(facts.st_mode) ? each.path : staging::parent_of(each.path);
      if (!may_be_shown(folder, clues) || ::access(folder.c_str(), X_OK) != 0) continue;
      const auto& name = each.shown_as.empty() ? folder : each.shown_as;
      const std::lock_guard lock(mutex);
      if (std::ranges::count(found, name) == 0) found.push_back(name);
      if (found.size() == MissRules::shown_folders_max) break;
    }
    const std::lock_guard lock(mutex);
    has_ended = true;
    changed.notify_one();
  }
};

}  // namespace

std::vector<std::string> folders_to_show(const FolderClues& clues) {
  constexpr std::size_t candidates_max = 256;
  std::vector<std::vector<std::string>> mounts;
  for (const auto& line : split_at_any(clues.mount_table, "\n")) mounts.push_back(split_at_any(line, " "));
  auto candidates = candidates_to_show(clues);
  std::erase_if(candidates, [&](const FolderCandidate& each) {
    return !may_be_shown(each.path, clues) || waits_for_automounter(each.path, mounts);
  });
  candidates.resize(std::min(candidates.size(), candidates_max));
  const auto probe = std::make_shared<FolderProbe>();
  std::thread(named_thread("shown folders", [=] { probe->look_at(candidates, clues); })).detach();
  std::unique_lock lock(probe->mutex);
  probe->changed.wait_for(lock, std::chrono::seconds(2), [&] { return probe->has_ended; });
  return probe->found;
}

}  // namespace hansa::client
