// Results of ended jobs that are missing or in conflict: lines for people, and an exit code of their own.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace hansa::client {

// The missing results that a job's outcome lists.
struct MissingFiles {
  explicit MissingFiles(const nlohmann::json& job);

  std::size_t count = 0;
  std::vector<std::string> named;  // the first few, as in "'out/a' changed while it was being read"
  bool host_may_have_some = false;

  // Returns `named`, and a last line with the number of the other missing files.
  std::vector<std::string> lines() const;
};

bool has_conflicts(const nlohmann::json& job);

// Collects the jobs whose results conflicted with other versions of the files in their submission folders.
class ConflictReport {
 public:
  void add(const nlohmann::json& job);
  // Prints one line for each job on standard error.
  void say() const;
  bool empty() const { return jobs_ == 0; }

 private:
  std::vector<std::string> lines_;
  std::size_t jobs_ = 0;
};

// Collects the missing results of all jobs that a command waited for or fetched.
class MissingReport {
 public:
  void add(const nlohmann::json& job);
  // Prints one line for each file on standard error, and then how to get the files.
  void say() const;
  // Not 0 when a job that completed lacks results.
  int exit_code() const;

 private:
  std::vector<std::string> lines_;
  std::size_t unnamed_ = 0;
  std::vector<std::string> to_fetch_;  // the jobs whose hosts may still have missing files
  bool completed_lacks_ = false;
};

}  // namespace hansa::client
