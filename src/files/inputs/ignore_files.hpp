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

  // The nearest .hansaignore with a matching rule decides. Ask about a folder before asking about its contents.
  bool ignores(const std::string& path, bool is_folder);
  // Whether the absolute `path` lies within the folder, and either it or one of its parent folders is ignored.
  bool keeps_back(const std::string& path);

  // The error of the first .hansaignore that could not be used. An unusable file ignores nothing.
  const Status& problem() const { return problem_; }

 private:
  const IgnoreRules& rules_of(const std::string& folder);
  Result<IgnoreRules> read(const std::string& folder) const;

  const std::string folder_;
  std::map<std::string, IgnoreRules> rules_;  // by folder
  Status problem_ = success();
};

}  // namespace hansa::staging
