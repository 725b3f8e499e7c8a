#include <unistd.h>

#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/reach/reach_verbs.hpp"
#include "src/clients/command/reach/run_in_job.hpp"

namespace hansa::client {

// Joins rsync's words ("--server") into one shell line, as ssh would, because rsync has already quoted them.
static streams::StreamRequest request_to_run(std::vector<std::string> words) {
  if (words.size() > 1 && words[1] != "--server") return {.command = std::move(words)};
  std::string line;
  for (const auto& word : words) line += (line.empty() ? "" : " ") + word;
  return {.line = line};
}

Outcome run_shell(Context& context, const Args& args) {
  if (args.words.empty()) return usage_error(tr("name a running job: hansa queue --me lists yours"));
  // As with ssh, options may follow the job too.
  const auto rest = parse_args(shell_options, std::span(args.words).subspan(1), Words::end_options);
  if (!rest) return rest.error();
  if (rest->has("help")) return print(help_of(shell_verb)), 0;
  const auto has = [&](const char* option) { return args.has(option) || rest->has(option); };
  const bool is_at_terminal = ::isatty(0) != 0 && (rest->words.empty() || (::isatty(1) != 0 && ::isatty(2) != 0));
  if (const auto job = read_json(context.daemon, "/v1/jobs/" + escape(args.words.front())))
    remark_on_missing_link(*job);
  return run_in_job(context.daemon.address(), args.words.front(), request_to_run(rest->words),
                    {.has_terminal = !has("no-tty") && (has("tty") || (is_at_terminal && !has("no-input"))),
                     .reads_input = !has("no-input")});
}

}  // namespace hansa::client
