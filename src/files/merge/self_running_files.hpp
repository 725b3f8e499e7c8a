// Which results would run by themselves in their user's folder: when a shell starts, an editor opens, or git is called.
//
// Most are known by name. But git takes any folder with `HEAD` and `objects` for a repository, so those are found by
// what they hold once the results have joined the files at home. docs/operators/security.md has the list.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

enum class ResultRisk : std::uint8_t {
  none,
  runs,
  git_settings,  // git_settings.hpp finds the harmless part
  git_pointer,   // a file named .git: harmless if it points_inside()
};

class SelfRunningFiles {
 public:
  // Without `is_strict`, only hansa.toml and the hooks and settings below a .git folder count as risks.
  SelfRunningFiles(std::filesystem::path folder, bool is_strict) : folder_(std::move(folder)), is_strict_(is_strict) {}

  // Call this for every result before the first call of risk_of().
  void expect(const std::filesystem::path& path);
  ResultRisk risk_of(const std::filesystem::path& path, EntryKind kind);

 private:
  // `armed`: the results would make a repository of a folder that holds hooks or harmful settings already.
  enum class Repository : std::uint8_t { none, sound, armed };
  Repository repository_at(const std::filesystem::path& folder);

  std::filesystem::path folder_;
  bool is_strict_;
  std::set<std::string> expected_;  // the paths that make a repository, in lower case
  std::map<std::string, Repository> known_;
};

// Lists the self-running files among `results`, which have already been written into `folder` unfiltered.
std::vector<std::string> self_running_among(const std::filesystem::path& folder, const Manifest& results);

// Whether the text of the file .git at `path` names a place within the folder, as that of a submodule does.
bool points_inside(const std::filesystem::path& path, std::string_view text);

}  // namespace hansa::staging
