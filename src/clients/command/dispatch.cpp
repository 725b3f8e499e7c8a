#include "src/clients/command/dispatch.hpp"

#include <unistd.h>

#include <cstdlib>
#include <cstring>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/sbatch_options.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/standard_output.hpp"
#include "src/clients/command/http/logins.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/shared/actions.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/verbs/at_terminal.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

const char* environment(const char* name) {
  const auto* value = std::getenv(name);
  return value ? value : "";
}

bool wants_colour() {
  return isatty(STDOUT_FILENO) != 0 && *environment("NO_COLOR") == '\0' &&
         std::string_view(environment("TERM")) != "dumb";
}

int fail(const Error& error, const Verb* verb = nullptr) {
  const bool has_help = error.kind == ErrorKind::usage && verb;
  complain(error.text + (has_help ? tr("; see {} --help", command_of(*verb)) : ""));
  return verb && verb->is_alias ? exit_refused : exit_code_of(error.kind);
}

// sbatch, srun and salloc parse their options themselves. A -h after the script or program is one of its arguments.
bool raw_words_ask_for_help(const Verb& verb, const std::vector<std::string>& arguments) {
  if (!arguments.empty() && (arguments.front() == "--help" || arguments.front() == "-h")) return true;
  if (verb.name != "srun" && verb.name != "salloc") return sbatch_words_ask_for_help(arguments);
  const auto args = parse_srun(arguments);
  return args && args->has("help");
}

Result<Args> parse_options_of(const Verb& verb, const std::vector<std::string>& arguments) {
  const auto own = options_of(verb);
  std::vector<Option> with_short_help{{.name = "help", .letter = 'h'}};
  with_short_help.insert(with_short_help.end(), own.begin(), own.end());
  auto args = parse_args(with_short_help, arguments, verb.words, verb.is_alias);
  if (args && args->has("help") && h_means_noheader(verb, *args))
    return parse_args(own, arguments, verb.words, verb.is_alias);
  return args;
}

Result<Args> args_of(const Verb& verb, const std::vector<std::string>& arguments) {
  if (verb.words != Words::raw) return parse_options_of(verb, arguments);
  Args args{.given = {}, .words = arguments};
  if (raw_words_ask_for_help(verb, arguments)) args.given.emplace_back("help", "");
  if (verb.is_alias && arguments == std::vector<std::string>{"--usage"}) args.given.emplace_back("usage", "");
  return args;
}

int print_version(bool has_slurms_name) {
  return print(has_slurms_name ? "slurm " + std::string(slurm_version) + "\n" : speaker() + " " HANSA_VERSION "\n"), 0;
}

// Asks before an act that can't be undone, and removes --yes so that no verb sees it. Slurm's commands never ask.
Status ask_first(const Verb& verb, Daemon& daemon, Args& args) {
  if (verb.is_alias) return success();
  const bool has_agreed = std::erase_if(args.given, [](const auto& option) { return option.first == "yes"; }) > 0;
  const auto consequences = has_agreed || !is_at_terminal() ? "" : consequences_of(verb, daemon, args);
  if (consequences.empty() || agrees_to(consequences)) return success();
  return refusal(tr("nothing was changed; to agree, run this again with --yes"));
}

int run_named(std::string_view program, const std::vector<std::string>& arguments);

int run_verb(const Verb& verb, std::vector<std::string> arguments, bool has_slurms_name = false) {
  auto args = args_of(verb, arguments);
  if (!args) return fail(args.error(), &verb);
  if (verb.is_alias) {
    if (args->has("version")) return print_version(has_slurms_name);
    if (args->has("usage")) return print("Usage: " + speaker() + " " + std::string(verb.usage) + "\n"), 0;
    add_variables(verb, has_slurms_name, *args);
  }
  if (args->has("json")) set_language(Language::en);
  if (args->has("help")) {
    print(help_of(verb, action_in(verb, args->words)));
    return 0;
  }
  if (auto listing = listing_for(verb.name); !listing.empty() && args->words.empty() && is_at_terminal()) {
    listing.insert(listing.end(), arguments.begin(), arguments.end());
    return run_named("hansa", listing);
  }
  auto address = chosen_daemon();
  if (!address) return fail(address.error());
  Daemon daemon(std::move(*address), &*args);
  Context context{.daemon = daemon,
                  .coloured = wants_colour(),
                  .all = std::move(arguments),
                  .has_slurms_name = has_slurms_name,
                  .command = verb.is_alias ? speaker() : command_of(verb)};
  const auto agreed = ask_first(verb, daemon, *args);
  const auto outcome = agreed ? verb.run(context, *args) : agreed.error();
  end_json_report();
  if (outcome) return *outcome;
  const int code = fail(outcome.error(), &verb);
  forget_output_error();  // report only one error; the verb's error may be the failed write itself
  return code;
}

const Verb* find_verb(std::string_view name) {
  for (const auto& group : verb_groups()) {
    for (const auto& verb : group.verbs)
      if (verb.name == name) return &verb;
  }
  return nullptr;
}

Error unknown_verb(const std::string& typed) {
  const auto similar = similar_verbs(typed, verb_groups());
  if (similar.empty()) return usage_error(tr("unknown verb '{}'; hansa --help lists all verbs", typed));
  return usage_error(tr("unknown verb '{}' (did you mean {}?); hansa --help lists all verbs", typed, similar));
}

int run_named(std::string_view program, const std::vector<std::string>& arguments) {
  if (const auto* alias = find_alias(program)) {
    const bool has_slurms_name = !program.ends_with(command_of(*alias));
    set_program_name(has_slurms_name ? std::string(alias->name) : command_of(*alias));
    if (has_slurms_name && isatty(STDERR_FILENO) == 0) withhold_remarks();
    const bool asks_version = arguments.size() == 1 && (arguments[0] == "--version" || arguments[0] == "-V");
    // MPI launchers choose options by `srun --version`. So under Slurm the real srun answers, unless an image hides it.
    const bool is_slurms = has_slurms_name && alias->name == "srun" && std::getenv("HANSA_SLURM_JOB_ID") != nullptr &&
                           std::getenv("HANSA_IMAGE") == nullptr && from_environment("HANSA_STEP_SERVER").empty();
    return asks_version && !is_slurms ? print_version(has_slurms_name) : run_verb(*alias, arguments, has_slurms_name);
  }
  set_language(language_of_terminal());
  const auto first = arguments.empty() ? std::string("--help") : arguments.front();
  if (first == "--help" || first == "-h" || first == "help") {
    const auto* about = arguments.size() > 1 ? find_verb(arguments[1]) : nullptr;
    print(about ? help_of(*about, action_in(*about, std::span(arguments).subspan(2))) : help_of_all(verb_groups()));
    return arguments.empty() ? exit_usage : 0;
  }
  if (first == "--version") return print("hansa " HANSA_VERSION "\n"), 0;
  const auto* verb = find_verb(first);
  if (!verb) return fail(unknown_verb(first));
  return run_verb(*verb, {arguments.begin() + 1, arguments.end()});
}

int after_output(int code) {
  const int lost = flush_output();
  if (lost == 0) return code;
  complain(tr("the answer could not be written to standard output: {}", std::strerror(lost)));
  return code == 0 ? exit_refused : code;
}

}  // namespace

int run_command(std::string_view program, const std::vector<std::string>& arguments) {
  reserve_standard_streams();
  try {
    return after_output(run_named(program, arguments));
  } catch (const std::exception& failure) {
    return fail(internal_error(tr("unexpected error: {}", failure.what())));
  }
}

}  // namespace hansa::client
