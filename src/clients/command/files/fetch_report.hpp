// What `hansa fetch` says: the list of results, the summary, and what it left out with the reasons.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "src/clients/command/files/results.hpp"

namespace hansa::client {

std::string count_of(std::size_t count, const char* what);      // "3 files"
std::string some_paths(const std::vector<std::string>& paths);  // "'a', 'b' and 7 more"

// On standard error, a line each; of many the first.
void say_some(const std::vector<std::string>& sentences, const std::string& before = "");

struct FetchTotal {
  std::size_t tasks = 0;
  std::size_t files = 0;
  std::uint64_t bytes = 0;
  std::vector<std::string> remarks;
  std::vector<std::string> left_out;

  // `task`: before each sentence; empty for a job that is no array.
  void add(const std::string& task, const ResultFiles& files, const Fetched& fetched);
  std::string summary(const std::string& folder) const;
  void say() const;
};

// The tasks that were left, by reason.
class LeftTasks {
 public:
  void add(const std::string& task, const std::string& reason) { by_reason_[reason].push_back(task); }
  void add_within_array(std::size_t count) { within_array_ = count; }
  bool empty() const { return by_reason_.empty() && within_array_ == 0; }

  // One line a reason, which names a few of them.
  void say(const std::string& before) const;

 private:
  std::map<std::string, std::vector<std::string>> by_reason_;
  std::size_t within_array_ = 0;
};

// Results before they are fetched.
class ResultTable {
 public:
  // `folder`: that of a task, "7/", or empty.
  void add(const std::string& job, const std::string& folder, const ResultFiles& files);
  std::string text(bool header, bool coloured) const;
  std::string json() const;

 private:
  nlohmann::ordered_json files_ = nlohmann::ordered_json::array();
};

}  // namespace hansa::client
