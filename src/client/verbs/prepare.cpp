// prepare: lists what keeps a job at home, and lets it go along if its user agrees.
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "src/bundle/files.hpp"
#include "src/client/submit/project_plan.hpp"
#include "src/client/submit/submit_job.hpp"
#include "src/client/text/amounts.hpp"
#include "src/client/text/table.hpp"
#include "src/client/verbs/verbs.hpp"
#include "src/job_description/sbatch_options.hpp"
#include "src/job_description/shell_words.hpp"

namespace hansa::client {
namespace {

// Also behind the script's name, but not behind "--".
bool take_own_flag(std::string_view spellings, std::vector<std::string>& words) {
  const auto dashes = std::ranges::find(words, "--");
  const auto flag = std::find_if(words.begin(), dashes, [&](const auto& word) { return is_among(word, spellings); });
  if (flag == dashes) return false;
  words.erase(flag);
  return true;
}

// Without a script, only the project's file is looked at.
Result<Work> work_to_prepare(const std::vector<std::string>& words) {
  SubmitForm form;
  std::span<const std::string> rest = words;
  if (auto read = apply_sbatch_words(rest, form); !read) return read.error();
  if (rest.empty()) return wrapped_command(form.manner.wrap);
  if (rest.size() < words.size() && rest.data()[-1] == "--") return Work{.arguments = {rest.begin(), rest.end()}};
  return read_script(rest.front(), {rest.begin() + 1, rest.end()});
}

std::vector<Cell> plan_row(const std::string& path, const FilesBelow& size, const std::string& how,
                           const std::string& why) {
  const std::string more = size.is_whole ? "" : "> ";
  const auto real = real_path(path);
  return {staging::shown_path(real == path ? path : path + " -> " + real, 8'192),
          Cell::number(more + format_bytes(static_cast<double>(size.bytes))),
          Cell::number(more + std::to_string(size.files)), how, why};
}

void print_plan(const ProjectPlan& plan, const std::string& folder, bool coloured) {
  Table table{.header = {N_("PATH"), N_("SIZE"), N_("FILES"), N_("GOES ALONG"), N_("BECAUSE THE JOB")}, .rows = {}};
  for (const auto& each : plan.mounts)
    table.rows.push_back(plan_row(each.mount.source + each.mount.dataset, each.size,
                                  each.mount.writable ? tr("writable") : tr("read-only"), each.why));
  for (const auto& part : plan.environment)
    table.rows.push_back(plan_row(part.folder, files_below(part.folder, filter_of(part, folder)), tr("unasked"),
                                  tr("uses it for Python")));
  if (!table.rows.empty()) print(table.text(coloured) + "\n");
  for (const auto& text : plan.obstacles) print(tr("the job still stays at home: it {}\n", text));
  if (plan.needs_apptainer) print(tr("the job goes only to hosts where Apptainer works\n"));
}

bool agrees_at_terminal() {
  if (::isatty(STDIN_FILENO) == 0) return false;
  print(tr("let this project's jobs send these files to other sites? [y/N] "));
  flush_output();
  char answer[16] = {};
  return std::fgets(answer, sizeof answer, stdin) != nullptr && is_among(in_lower_case(answer), " y\n yes\n ");
}

Status write_plan(const Project& project, const ProjectPlan& plan) {
  std::vector<MountForm> added, agreed;
  for (auto each : plan.mounts) {
    each.mount.has_consent = false;
    if (each.is_new && std::ranges::count(project.file().mounts, each.mount) == 0) added.push_back(each.mount);
    if (each.mount.dataset.empty()) agreed.push_back(each.mount);
  }
  const auto written = add_to_project_file(project.file(), added);
  return written ? project.record_consent(agreed) : written;
}

Outcome offer_plan(const Project& project, const ProjectPlan& plan, bool agrees) {
  if (!plan.mounts.empty()) {
    if (!agrees && !agrees_at_terminal())
      return print(tr("nothing was changed; to agree, run this again with --yes\n")), 0;
    if (auto written = write_plan(project, plan); !written) return written.error();
    print(tr("{} is ready, and your consent is recorded\n", staging::shown_path(project.file().path())));
  }
  if (plan.obstacles.empty()) print(tr("the job has what it needs to leave\n"));
  return 0;
}

}  // namespace

Outcome run_prepare(Context& context, const Args& args) {
  auto words = args.words;
  const bool agrees = take_own_flag(" --yes ", words);
  const bool sends_modules = take_own_flag(" --modules ", words);
  const auto project = Project::of_current_folder();
  if (!project) return project.error();
  if (words == std::vector<std::string>{"--forget"}) {
    project->forget_consent();
    return print(tr("your consent for {} is withdrawn\n", staging::shown_path(project->file().folder))), 0;
  }
  const auto work = work_to_prepare(words);
  if (!work) return work.error();
  auto form = gather_form(*work, [&](SubmitForm& into) {
    std::span<const std::string> all = words;
    return apply_sbatch_words(all, into);
  });
  if (!form) return form.error();
  form->in_folder = true;
  if (auto completed = complete_form(context.daemon, *project, *work, *form); !completed) return completed.error();
  const auto plan = plan_project(context, *project, *work, *form, sends_modules);
  if (!plan) return plan.error();
  print_plan(*plan, project->file().folder, context.coloured);
  return offer_plan(*project, *plan, agrees);
}

}  // namespace hansa::client
