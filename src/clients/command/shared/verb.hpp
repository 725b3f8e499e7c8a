// What a verb of hansa and one of Slurm's commands have in common: an entry in a table, and what its function is given.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {

struct Context {
  Daemon& daemon;
  bool coloured = false;         // standard output is a terminal that takes colours
  std::vector<std::string> all;  // the verb's arguments as they came
  bool has_slurms_name = false;  // called as "sbatch", not "hansa-sbatch": tools then parse the output strictly
  std::string command = {};      // as it was called: "hansa submit", "sbatch"
};

// The exit code of the command, or what to say on standard error.
using Outcome = Result<int>;

struct Verb {
  std::string_view name;
  std::string_view summary;
  std::string_view usage;     // what follows "hansa NAME " in the usage line
  std::string_view examples;  // one example on each line
  std::span<const Option> options;
  Outcome (*run)(Context& context, const Args& args);
  Words words = Words::anywhere;
  std::string_view further = {};   // further text for --help
  std::string_view listings = {};  // the actions for which -h means --noheader, such as "list show"
  bool is_alias = false;           // one of Slurm's commands, hansa-NAME
};

std::span<const Option> options_of(const Verb& verb);
std::string command_of(const Verb& verb);  // "hansa queue", "hansa-squeue"
// With an action, such as "list" of hansa bill, the help has only that action's usage, options and examples.
std::string help_of(const Verb& verb, std::string_view action = {});

struct VerbGroup {
  std::string_view heading;  // says who needs these verbs
  std::span<const Verb> verbs;
};

std::string help_of_all(std::span<const VerbGroup> groups);
// The verbs that are closest to a mistyped one, separated by commas. It is empty if no verb is close.
std::string similar_verbs(std::string_view typed, std::span<const VerbGroup> groups);

}  // namespace hansa::client
