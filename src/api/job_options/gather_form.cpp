#include "src/api/job_options/gather_form.hpp"

#include "hansa/types/job.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/scripts.hpp"
#include "src/api/job_options/directives.hpp"
#include "src/api/job_options/sbatch_options.hpp"
#include "src/files/stream_path.hpp"

namespace hansa::client {
namespace {

Status apply_hansa_lines(const std::vector<DirectiveLine>& lines, const std::string& script, SubmitForm& form) {
  for (const auto& line : lines) {
    const auto read = parse_args(submit_options(), line.words, Words::anywhere);
    if (!read) return at_line(script, line.number, read.error());
    if (!read->words.empty())
      return at_line(script, line.number,
                     usage_error({ReasonCode::directive_argument_unexpected, {{"text", read->words.front()}}}));
    for (const auto& [name, value] : read->given) {
      if (auto applied = apply_submit_option(name, value, form); !applied)
        return at_line(script, line.number, applied.error());
    }
  }
  return success();
}

// The options given outside the script. Errors in them are reported later, when they are applied to the real form.
std::shared_ptr<const SubmitForm> typed_form(const Work& work, const std::function<Status(SubmitForm&)>& command_line) {
  auto typed = std::make_shared<SubmitForm>();
  (void)apply_sbatch_variables(work.environment, *typed);
  (void)command_line(*typed);
  return typed;
}

// A script may have any encoding. Make its job name and comment valid UTF-8, so that they can't get the job refused.
void show_labels(SubmitForm& form) {
  form.name = shown_as_utf8(form.name);
  if (auto& comment = form.passed_through.comment) comment = shown_as_utf8(*comment);
}

std::set<std::string> images_named_in(const SubmitForm& form) {
  std::set<std::string> names{form.image};
  for (const auto& variant : form.variants) names.insert(variant.image);
  return names;
}

void note_images_of_script(SubmitForm& form) {
  form.images_of_files = images_named_in(form);
  for (const auto& name : images_named_in(*form.typed)) form.images_of_files.erase(name);
}

}  // namespace

Result<SubmitForm> gather_form(const Work& work, const std::function<Status(SubmitForm&)>& command_line) {
  SubmitForm form;
  form.typed = typed_form(work, command_line);
  const auto directives = read_directives(work.script, work.source);
  if (!directives) return directives.error();
  if (auto applied = apply_sbatch_lines(directives->sbatch, work.source, form); !applied) return applied.error();
  if (!form.manner.ignore_pbs && !form.typed->manner.ignore_pbs) {
    if (auto applied = apply_other_lines(*directives, work.source, form); !applied) return applied.error();
  }
  show_labels(form);
  if (auto applied = apply_sbatch_variables(work.environment, form); !applied) return applied.error();
  if (auto applied = apply_hansa_lines(directives->hansa, work.source, form); !applied) return applied.error();
  if (!is_utf8(work.script)) show_labels(form);
  const auto mounts_of_script = form.mounts.size();
  form.container_mounts_of_script = form.container_mounts.size();
  if (auto applied = command_line(form); !applied) return applied.error();
  for (auto i = mounts_of_script; i < form.mounts.size(); ++i) form.mounts[i].has_consent = true;
  note_images_of_script(form);
  if (form.name.empty() && !form.is_named) form.name = shown_as_utf8(work.default_name);
  return form;
}

Status check_streams(SubmitForm& form) {
  JobRequest request;
  JobPayload payload;
  request.name = form.name;
  payload.outputs = form.outputs;
  payload.stdout_path = form.stdout_path;
  payload.stderr_path = form.stderr_path;
  if (staging::is_one_stream(request, payload)) form.stderr_path = payload.stderr_path = "";
  return staging::check_stream_paths(request, payload, {.out = "-o", .err = "-e"});
}

}  // namespace hansa::client
