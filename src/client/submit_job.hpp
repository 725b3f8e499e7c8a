// From what is to be run and how, to a job at the daemon. `hansa submit` and hansa-sbatch differ only in how their
// command lines are read and what they print.
#pragma once

#include <unistd.h>

#include <functional>
#include <string>
#include <vector>

#include "src/client/submit_form.hpp"
#include "src/client/verbs.hpp"

namespace hansa::client {

struct Work {
  std::string script;  // bytes; empty when a command is run
  std::vector<std::string> arguments;
  std::string default_name;
  std::string source = "the script";         // names it in what is said of its lines
  const char* const* environment = environ;  // of whoever submits it
};

Result<Work> read_script(const std::string& path, std::vector<std::string> arguments);
Result<Work> read_standard_input(const std::string& default_name);
Error nothing_to_run();
Result<Work> script_of_text(std::string text, Work work);
Work wrapped_command(const std::string& command);

// #SBATCH lines, then SBATCH_ variables, then #HANSA lines, then what `command_line` adds.
Result<SubmitForm> gather_form(const Work& work, const std::function<Status(SubmitForm&)>& command_line);

// What a script alone asks for, without this process's variables and files: the answer to POST /v1/scripts.
Result<std::string> describe_script(std::string text);

// Prints warnings only.
Result<Reply> send_job(Context& context, const Work& work, SubmitForm form);
Outcome submit_job(Context& context, const Work& work, const SubmitForm& form);

}  // namespace hansa::client
