// What a job runs: a script from a file or from standard input, a line of shell, or a command.
#pragma once

#include <unistd.h>
#include <string>
#include <vector>

#include "hansa/types/reason.hpp"

namespace hansa::client {

struct Work {
  std::string script;  // bytes; empty when a command is run
  std::vector<std::string> arguments;
  std::string default_name;
  std::string source = "the script";         // what messages about the script's lines call it
  const char* const* environment = environ;  // the variables of the submitting process
};

Result<Work> read_script(const std::string& path, std::vector<std::string> arguments);
Result<Work> read_standard_input(const std::string& default_name);
Error nothing_to_run();

Reason script_called(std::string_view source);
Result<Work> script_of_text(std::string text, Work work);
Work wrapped_command(const std::string& command);

}  // namespace hansa::client
