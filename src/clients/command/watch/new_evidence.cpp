#include "src/clients/command/watch/new_evidence.hpp"

#include <algorithm>

#include "src/clients/command/submit/brought_modules.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/watch/run_findings.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

Result<JobSurvey> survey_texts(const JobToPrepare& job) {
  auto form = job.form;
  form.travel.clear();
  const SubmitFolder folder(form);
  if (folder.stays())
    return refusal(tr("the job can't leave: it {}", tr("has a folder that {}", tr(folder.obstacle()))));
  nlohmann::ordered_json unused;
  return survey_job(job.context, {job.work, form, folder, Bundle(), Evidence()}, unused);
}

// Adds the paths that need no new mount: the files of the job's modules, and the targets of mounts from another path.
void add_given_paths(const JobSurvey& survey, const SubmitForm& form, std::set<std::string>& paths) {
  if (auto files =
          survey.needs.modules.empty() ? std::nullopt : files_of_modules(survey.needs, survey.around.variables))
    paths.merge(files->paths);
  if (!survey.needs.modules.empty()) paths.insert(survey.needs.module_paths.begin(), survey.needs.module_paths.end());
  for (const auto& mount : form.mounts) {
    if (mount.path != mount.source) paths.insert(mount.path);
  }
}

void tell_what_is_unknown(const WatchedRun& run, const RunFindings& found) {
  if (run.tasks > 1)
    print(tr("only the first of {} tasks was watched: other tasks may use other files\n", std::to_string(run.tasks)));
  if (run.was_cut_short) print(tr("the time ran out, and the run was stopped: it may use other files after that\n"));
  for (const auto& folder : found.partial_folders)
    print(tr("{} holds much more than the run used, so only those files are proposed; --mount sends all of it\n",
             staging::in_quotes(folder)));
  for (const auto& folder : found.unsent_listings)
    print(tr("warning: the run listed {}, which is not sent: a host shows only the job's folder and mounts there\n",
             staging::in_quotes(folder)));
  if (const auto& [from, to] = found.crossing_rename; !from.empty())
    print(
        tr("warning: the run renamed {} to {}. Between two mounts that fails, unless the program copies instead: "
           "write the file where it belongs, or name a folder that holds both with --mount FOLDER:rw\n",
           staging::in_quotes(from), staging::in_quotes(to)));
  for (const auto& path : found.refused_writes)
    print(
        tr("warning: the run changed {}, which holds settings, programs or a cache. A host could plant code there, so "
           "its mount is read-only, and that change will then fail\n",
           staging::in_quotes(path)));
}

}  // namespace

Status learn_from_run(const JobToPrepare& job, const SubmitForm& as_given, const WatchOptions& options) {
  if (job.work.script == wrapped_command("").script) return nothing_to_run();
  if (!job.form.image.empty())
    return refusal(
        tr("a job in an image can't be watched, and leaves without that: name its outside files with --mount"));
  if (const auto before = survey_texts(job); !before) return before.error();
  auto run = watch_run(job.context, job.work, as_given, options);
  if (!run) return run.error();
  if (run->has_failed() && run->asked_for_io_uring)
    remark(tr("a watched run has no io_uring: if the job needs it, name its files with --mount, and use --vouch"));
  if (run->has_failed())
    return refusal(
        tr("the watched run failed with exit code {}, so it shows too little: mend the job, and watch it again",
           std::to_string(run->exit_code)));
  const auto survey = survey_texts(job);  // again, since the folder now holds the run's results
  if (!survey) return survey.error();
  add_given_paths(*survey, job.form, run->given_paths);
  auto found = find_needs_of_run(*run, *survey);
  tell_what_is_unknown(*run, found);
  found.evidence.job_hash = job_hash(job.work);
  auto evidence = Evidence::of(job.project);
  evidence.scripts[script_key(job.work)] = found.evidence;
  constexpr std::size_t jobs_max = 32;
  if (evidence.jobs.size() >= jobs_max)
    evidence.jobs.erase(
        std::ranges::min_element(evidence.jobs, {}, [](const auto& each) { return each.second.ended_s; }));
  evidence.jobs[found.evidence.job_hash] = found.evidence;
  for (const auto& name : found.programs) evidence.programs[name] = found.evidence;
  return evidence.record(job.project);
}

Status vouch_for_programs(const JobToPrepare& job) {
  auto survey = survey_texts(job);
  if (!survey) return survey.error();
  survey->unknown_programs.merge(survey->unwatched_programs);
  auto evidence = Evidence::of(job.project);
  evidence.scripts[script_key(job.work)] = {};
  evidence.jobs.erase(job_hash(job.work));
  for (const auto& name : survey->unknown_programs) {
    auto& vouch = evidence.programs[name] = {};
    const auto installed = survey->needs.programs.find(name);
    // Other projects lack this one's mounts, on which the user may rely.
    if (job.form.mounts.empty() && installed != survey->needs.programs.end()) {
      vouch.folder = survey->around.folder;
      vouch.program_files = {real_path(installed->second)};
    }
    print(vouch.folder.empty() ? tr("you have vouched for {} in this project\n", staging::shown_path(name))
                               : tr("you have vouched for {} in all your projects\n", staging::shown_path(name)));
  }
  for (const auto& [name, path] : survey->needs.programs) {
    if (evidence.programs.contains(name)) evidence.programs[name].binary_files.clear();
  }
  return evidence.record(job.project);
}

}  // namespace hansa::client
