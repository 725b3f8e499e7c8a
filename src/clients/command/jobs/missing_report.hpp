// Results of ended jobs that are missing or in conflict: lines for people, and an exit code of their own.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace hansa::client {

// What a job's outcome says of them.
struct MissingFiles {
  explicit MissingFiles(const nlohmann::json& job);

  std::size_t count = 0;
  std::vector<std::string> named;  // the first of them: "'out/a' changed while it was being read"
  bool host_may_have_some = false;

  // Those that are named, and how many are not.
  std::vector<std::string> lines() const;
};

bool has_conflicts(const nlohmann::json& job);

// Of jobs whose results lie beside other versions in their submission folders.
class ConflictReport {
 public:
  void add(const nlohmann::json& job);
  // On standard error: one line a job.
  void say() const;
  bool empty() const { return jobs_ == 0; }

 private:
  std::vector<std::string> lines_;
  std::size_t jobs_ = 0;
};

// Of all jobs that a command waited for or fetched.
class MissingReport {
 public:
  void add(const nlohmann::json& job);
  // On standard error: one line a file, and how to get them.
  void say() const;
  // Not 0 when a job that completed lacks results.
  int exit_code() const;

 private:
  std::vector<std::string> lines_;
  std::size_t unnamed_ = 0;
  std::vector<std::string> to_fetch_;  // jobs whose host may have some
  bool completed_lacks_ = false;
};

}  // namespace hansa::client
