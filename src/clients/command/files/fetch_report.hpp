// What `hansa fetch` says: the list of results, the summary, and what it left out with the reasons.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "src/clients/command/files/results.hpp"

namespace hansa::client {

std::string count_of(std::size_t count, const char* what);
std::string some_paths(const std::vector<std::string>& paths);  // "'a', 'b' and 7 more"

// Prints the first ten sentences on standard error, one a line, and then the number of the others.
void say_some(const std::vector<std::string>& sentences, const std::string& before = "");

struct FetchTotal {
  std::size_t tasks = 0;
  std::size_t files = 0;
  std::uint64_t bytes = 0;
  std::vector<std::string> remarks;
  std::vector<std::string> left_out;

  // `task` is put before each remark. It is empty for a job that is not an array.
  void add(const std::string& task, const ResultFiles& files, const Fetched& fetched);
  std::string summary(const std::string& folder) const;
  void say() const;
};

// The tasks of an array whose results were not fetched, grouped by the reason.
class LeftTasks {
 public:
  void add(const std::string& task, const std::string& reason) { by_reason_[reason].push_back(task); }
  void add_within_array(std::size_t count) { within_array_ = count; }
  bool empty() const { return by_reason_.empty() && within_array_ == 0; }

  // Prints one line for each reason, with a few of its tasks.
  void say(const std::string& before) const;

 private:
  std::map<std::string, std::vector<std::string>> by_reason_;
  std::size_t within_array_ = 0;
};

// Lists result files without fetching them.
class ResultTable {
 public:
  // `folder` is the subfolder of an array's task, such as "7/". It is empty for other jobs.
  void add(const std::string& job, const std::string& folder, const ResultFiles& files);
  std::string text(bool header, bool coloured) const;
  std::string json() const;

 private:
  nlohmann::ordered_json files_ = nlohmann::ordered_json::array();
};

}  // namespace hansa::client
