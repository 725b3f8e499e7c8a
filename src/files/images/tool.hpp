// Runs a program such as skopeo or umoci to its end, and watches it meanwhile.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::images {

struct ToolRun {
  std::vector<std::string> words;
  std::vector<std::string> environment;
  std::string folder;  // where it starts; empty: here
  uid_t user = 0;      // with the group of the same number; 0: as this process
  // Called ten times a second. An error kills the program, and is the run's result.
  std::function<Status(pid_t)> watch = [](pid_t) { return success(); };
};

struct ToolResult {
  bool succeeded = false;
  std::string output;
  std::string complaint;  // one line that is safe to show
};

// Blocks. The program gains no privileges, and ends when the calling thread does.
Result<ToolResult> run_tool(const ToolRun& run);

// An unused user id, as which a root daemon runs a tool that reads untrusted files.
uid_t user_without_account();

// The last message in a program's standard error, without the fields that its logger adds.
std::string last_message(std::string_view errors);

}  // namespace hansa::images
