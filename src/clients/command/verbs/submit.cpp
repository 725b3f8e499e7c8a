#include <unistd.h>

#include <filesystem>

#include "hansa/types/job.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/submit/quote_table.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

Result<Work> work_of(const Args& args) {
  if (const auto command = args.last("wrap")) {
    if (!args.words.empty()) return usage_error(tr("give either --wrap or a script, not both"));
    return wrapped_command(*command);
  }
  if (args.words.empty()) {
    const bool is_piped = !args.after_dashes && isatty(STDIN_FILENO) == 0;
    return is_piped ? read_standard_input("stdin") : nothing_to_run();
  }
  const auto& first = args.words.front();
  if (!args.after_dashes) return read_script(first, {args.words.begin() + 1, args.words.end()});
  return Work{.script = "", .arguments = args.words, .default_name = std::filesystem::path(first).filename().string()};
}

Result<SubmitForm> form_of(const Work& work, const Args& args) {
  return gather_form(work, [&](SubmitForm& into) -> Status {
    for (const auto& [name, value] : args.given) {
      if (auto applied = apply_submit_option(name, value, into); !applied) return applied;
    }
    return success();
  });
}

}  // namespace

Outcome run_submit(Context& context, const Args& args) {
  const auto work = work_of(args);
  if (!work) return work.error();
  const auto form = form_of(*work, args);
  if (!form) return form.error();
  return submit_job(context, *work, *form);
}

Outcome run_quote(Context& context, const Args& args) {
  const auto work = args.words.empty() && !args.has("wrap") ? Result<Work>(wrapped_command("true")) : work_of(args);
  if (!work) return work.error();
  auto form = form_of(*work, args);
  if (!form) return form.error();
  form->manner.test_only = true;
  const auto reply = send_job(context, *work, *form);
  if (!reply) return reply.error();
  if (form->manner.json) return print_quote(reply->body, true, false);
  const auto array = parse_array(form->array);
  return print_costs(reply->body, array ? array->tasks.size() : 1, context.coloured);
}

}  // namespace hansa::client
