// The .hansaignore files of a folder and of all folders in it, read when a path below them is first asked about.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "hansa/types/result.hpp"
#include "src/files/inputs/ignore_rules.hpp"

namespace hansa::staging {

inline constexpr const char* ignore_file_name = ".hansaignore";
inline constexpr const char* travel_file_name = ".hansa-travel";

class IgnoreFiles {
 public:
  explicit IgnoreFiles(std::string folder) : folder_(std::move(folder)) {}

  // The file nearest to `path` that has a matching rule decides. Asked about each folder before what is in it.
  bool ignores(const std::string& path, bool is_folder);
  // Of an absolute path: whether it lies within the folder, and is ignored itself or with a folder on the way.
  bool keeps_back(const std::string& path);

  // The first file that can't be used. It leaves nothing out.
  const Status& problem() const { return problem_; }

 private:
  const IgnoreRules& rules_of(const std::string& folder);
  Result<IgnoreRules> read(const std::string& folder) const;

  const std::string folder_;
  std::map<std::string, IgnoreRules> rules_;  // by folder
  Status problem_ = success();
};

}  // namespace hansa::staging
