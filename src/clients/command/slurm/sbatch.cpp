#include <filesystem>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_options/sbatch_options.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

Result<Work> work_of_sbatch(const SubmitForm& form, std::span<const std::string> words) {
  if (!form.manner.wrap.empty()) {
    if (!words.empty()) return usage_error("give either --wrap or a script, not both");
    return wrapped_command(form.manner.wrap);
  }
  if (!words.empty()) return read_script(words.front(), {words.begin() + 1, words.end()});
  return read_standard_input("sbatch");
}

}  // namespace

// The command line is read twice: to find the script behind it, and again over what the script says.
Outcome alias_sbatch(Context& context, const Args& args) {
  SubmitForm only_command_line;
  std::span<const std::string> rest = args.words;
  if (auto read = apply_sbatch_words(rest, only_command_line); !read) return read.error();
  const auto work = work_of_sbatch(only_command_line, rest);
  if (!work) return work.error();
  auto form = gather_form(*work, [&](SubmitForm& into) {
    std::span<const std::string> words = args.words;
    return apply_sbatch_words(words, into);
  });
  if (!form) return form.error();
  form->manner.numbers = true;
  // Over TCP this folder may be on another machine than the daemon.
  form->is_remote = !form->names_files() && !form->in_folder && context.daemon.address().socket_path.empty();
  if (!form->names_files()) form->in_folder = true;
  if (!form->checkpoint.empty() && !form->in_folder && form->inputs.empty() && form->workdir.empty())
    remark(
        tr("warning: with --checkpoint the job starts without this folder's files. Add #HANSA --workdir . to send "
           "them, or write --requeue instead: the job then goes on from this folder"));
  std::error_code ignored;
  if (!rest.empty())
    form->passed_through.command =
        shown_as_utf8(std::filesystem::absolute(rest.front(), ignored).lexically_normal().string());
  if (form->stdout_path.empty()) form->stdout_path = form->array.empty() ? "slurm-%j.out" : "slurm-%A_%a.out";
  return submit_job(context, *work, *form);
}

}  // namespace hansa::client
