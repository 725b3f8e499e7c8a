#include "src/clients/command/submit/submit_job.hpp"

#include <csignal>
#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/image_option.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/job_options/submitter.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/clients/command/files/image.hpp"
#include "src/clients/command/files/merge_results.hpp"
#include "src/clients/command/files/sent_jobs.hpp"
#include "src/clients/command/files/submit_files.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
#include "src/clients/command/submit/consent_check.hpp"
#include "src/clients/command/submit/mount_at_home.hpp"
#include "src/clients/command/submit/project_plan.hpp"
#include "src/clients/command/submit/quote_table.hpp"
#include "src/clients/command/submit/service_text.hpp"
#include "src/clients/command/submit/submit_folder.hpp"
#include "src/clients/command/submit/submit_misses.hpp"
#include "src/clients/command/submit/submit_mounts.hpp"
#include "src/clients/command/submit/submit_needs.hpp"
#include "src/clients/command/submit/withheld_variables.hpp"
#include "src/clients/command/submit/workspace_copy.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/appended_names.hpp"

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

// What an award carries beside the list of files.
std::size_t text_bytes(const Work& work, const SubmitForm& form) {
  constexpr std::size_t head_bytes = 10;  // of each text
  auto bytes = work.script.size();
  for (const auto& argument : work.arguments) bytes += argument.size() + head_bytes;
  for (const auto& [name, value] : exported(form.export_words, environ))
    bytes += name.size() + value.size() + head_bytes;
  return bytes;
}

// One line, however many there are.
void tell_what_stays(const SubmitForm& form) {
  const auto names = names_not_exported(form.export_words, environ);
  std::string list;
  for (const auto& name : names) list += (list.empty() ? "" : ", ") + name;
  if (names.size() == 1) remark(tr("the variable {} does not travel with the job: it is not UTF-8", list));
  if (names.size() > 1) remark(tr("the variables {} do not travel with the job: they are not UTF-8", list));
}

void tell_if_site_hands_nothing_on(Daemon& daemon, const SubmitForm& form) {
  if (!form.least_notice_s || (form.in_folder && !form.names_files())) return;
  const auto told = daemon.ask({.target = "/v1/version"});
  const auto version = told ? text_of(nlohmann::json::parse(told->body, nullptr, false), "version") : "";
  if (version == "0.4.0")
    remark(
        tr("warning: at this site's release ({}), a reclaimed run keeps only the folder of --checkpoint: write results "
           "that must add up into it",
           version));
}

// hansa prepare wrote them, so their user may never have seen that file.
void tell_of_gone_mounts(const ProjectFile& file) {
  for (const auto& mount : file.mounts) {
    if (!mount.source.empty() && !mount.writable && !path_exists(mount.source))
      complain(tr("if the project no longer needs {}, remove it from the mounts in {}",
                  staging::in_quotes(mount.source), staging::in_quotes(file.path())));
  }
}

void tell_if_no_result_is_named(const SubmitForm& form) {
  if (!form.least_notice_s || form.checkpoint.empty()) return;
  if (form.outputs.empty() && form.manner.numbers)
    remark(
        tr("warning: with --checkpoint the job's files do not come home. Name its results with #HANSA --output, or "
           "leave --checkpoint out: the whole folder then travels"));
}

// Where no site runs images, such steps are left to a Slurm that has Pyxis.
void adopt_image_of_steps(Daemon& daemon, const Work& work, SubmitForm& form) {
  const auto image = form.image.empty() ? image_of_steps(work.script) : "";
  if (image.empty() || !runs_images(daemon)) return;
  form.image = image;
  form.images_of_files.insert(image);
  remark(tr("the whole script runs in the image {}, which its srun lines name", image));
}

// submitit names a step's input after the job's number, so that file appears only after sbatch has returned. A copy of
// the folder that is made at once would lack it.
void wait_for_files_of_submitit(const Work& work, const Evidence& evidence, SubmitForm& form) {
  constexpr std::uint64_t wait_s = 10;
  const auto tool = evidence.is_prepared && form.travel != "never" ? workflow_tool_of(work.script) : std::nullopt;
  if (tool && tool->name == "submitit") form.begin_after_s = std::max(form.begin_after_s, wait_s);
}

// "1042" of "wujiang-1042", as Slurm's commands name jobs.
std::string shown_id(const nlohmann::json& answer, bool as_number) {
  return as_number ? text_of(answer, "number") : text_of(answer, "id");
}

// A site sets the limit of a job that names none.
void tell_time_limit(const SubmitForm& form, const nlohmann::json& answer) {
  const auto limit = number_of(answer, "time_limit_s");
  const auto& manner = form.manner;
  if (form.time_s || limit <= 0 || manner.json || manner.parsable || manner.quiet) return;
  remark(tr("the job may run for {}: set another limit with --time", format_elapsed(limit)));
}

// Such a job pays for a part of a node with accelerators, and gets only its cores.
void warn_of_model_without_count(const SubmitForm& form) {
  const bool names_count = form.gpus || form.gpus_per_node || form.gpus_per_socket || form.gpus_per_task ||
                           form.tasks_per_gpu || form.gpu_memory_bytes || form.pflops || form.exclusive;
  if (names_count || form.models.empty() || form.models.front() == "none" || form.models.front() == "cpu") return;
  remark(tr("the job gets no GPU, because --gpu only chooses the model: add --gpus 1 if it needs one"));
}

void tell_budget(const SubmitForm& form, const nlohmann::json& answer) {
  if (form.manner.json || form.manner.quiet) return;
  const auto warnings = list_of(answer, "budget_warnings");
  auto all = warnings;
  for (const auto& warning : list_of(answer, "deadline_warnings")) all.push_back(warning);
  for (const auto& warning : list_of(answer, "host_warnings")) all.push_back(warning);
  translate_reasons(all);
  for (const auto& warning : all) remark(text_of(warning, "text"));
  if (warnings.empty() && form.passed_through.account && !answer.contains("budget") && !form.manner.parsable)
    remark(tr("no budget pays for this job: only this site's own Slurm applies --account"));
}

// Returns how many fields went. Release 0.2.0 can't choose hosts by what they can do, so such a job stays at home.
std::size_t drop_newer_needs(Json& job) {
  if (!job.contains("needs")) return 0;
  auto& needs = job["needs"];
  if (needs.value("host_labels", Json()).dump().find(mounts_folder_label) != std::string::npos) needs["home"] = true;
  return needs.erase("travel") + needs.erase("strict") + needs.erase("host_labels") + needs.erase("architectures") +
         needs.erase("modules");
}

// Release 0.3.0 takes no list of modules, but it can ask hosts for their labels.
bool drop_modules(Json& job) {
  if (!job.contains("needs") || !job["needs"].contains("modules")) return false;
  auto& needs = job["needs"];
  for (const auto& name : needs["modules"].get<std::vector<std::string>>())
    needs["host_labels"].push_back(module_label(name));
  return needs.erase("modules") > 0;
}

// Older daemons refuse the fields that they don't know: 0.2.0 those of remarks and bytes, 0.1.0 those of folders too.
Result<Reply> post_job(Daemon& daemon, Json job, const SubmitManner& manner) {
  const Ask ask{.method = "POST",
                .target = manner.test_only ? "/v1/jobs?test_only=1" : "/v1/jobs",
                .json = &job,
                .idempotency_key = manner.idempotency_key.empty() ? random_key() : manner.idempotency_key};
  auto reply = ask_to_submit(daemon, ask);
  const bool has_newer_fields =
      job.contains("remarks") || job.contains("script_base64") || job.contains("folder") || job.contains("needs");
  if (reply || reply.error().kind != ErrorKind::usage || !has_newer_fields) return reply;
  const auto told = daemon.ask({.target = "/v1/version"});
  const auto version = told ? text_of(nlohmann::json::parse(told->body, nullptr, false), "version") : "";
  if (version == "0.3.0" && drop_modules(job)) return daemon.ask(ask);
  if (version != "0.1.0" && version != "0.2.0") return reply;
  if (job.contains("script_base64")) {
    return refusal(
        tr("the script is not UTF-8, and this site's daemon ({}) takes no other: save the script as UTF-8, or ask the "
           "operator to upgrade",
           version));
  }
  const auto dropped =
      job.erase("remarks") + (version == "0.1.0" ? job.erase("folder") + job.erase("needs") : drop_newer_needs(job));
  return dropped > 0 ? daemon.ask(ask) : reply;
}

// The submission itself reports what is wrong with the job.
void tell_day_cost(Daemon& daemon, const Json& job, const SubmitForm& form) {
  if (form.service.empty() || form.manner.test_only || form.manner.quiet) return;
  const auto quote = post_job(daemon, job, {.test_only = true});
  const auto day = quote ? day_cost_text(nlohmann::json::parse(quote->body, nullptr, false)) : "";
  if (!day.empty()) remark(day);
}

bool names_rental(Daemon& daemon, const SubmitForm& form) {
  const auto name = form.as_typed.find("reservation");
  if (name == form.as_typed.end() || name->second.find("-r") == std::string::npos) return false;
  const auto rental = daemon.ask({.target = "/v1/rentals/" + escape(name->second)});
  return rental && !flag_of(nlohmann::json::parse(rental->body, nullptr, false), "is_host");
}

void remember_for_merge(const Reply& reply, const Work& work, const SubmitForm& form, JobHome home) {
  const auto id = text_of(nlohmann::json::parse(reply.body, nullptr, false), "id");
  const auto* usual_log = form.array.empty() ? "slurm-%j.out" : "slurm-%A_%a.out";
  home.folder_id = lasting_folder_identity(home.folder);
  home.start_folder = start_folder_of(form, home.folder);
  home.stdout_path = form.stdout_path.empty() ? usual_log : form.stdout_path;
  home.stderr_path = form.stderr_path;
  home.umask = form.passed_through.umask.value_or(022) & 077;
  const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
  const auto kept = keep_sent_job(
      id, {home, form.name, now.count(), form.passed_through.appends(), staging::appended_names(work.script),
           jobs_waited_for(id.substr(0, id.rfind('-')), form.dependencies), logs_inside_folder(form, home),
           staging::extended_names(work.script)});
  if (!kept)
    return remark(tr("the results can be fetched, but not merged: {}", to_local_text(reason_of(kept.error()))));
  const auto& manner = form.manner;
  if (home.merges_results() && form.service.empty() && !manner.wait && !manner.quiet && !manner.parsable &&
      !manner.json)
    remark(tr("when the job has ended, hansa fetch --merge {} brings its results here", id));
}

// Adds the mounts that the job does not declare, but to which its user has agreed. Returns them.
std::vector<MountForm> add_agreed_mounts(Context& context, const Project& project, const Work& work,
                                         const SubmitMisses& misses, SubmitForm& form) {
  auto added = misses.personal_mounts(work, form);
  auto with_settings = form;
  with_settings.mounts.insert(with_settings.mounts.begin(), added.begin(), added.end());
  for (const auto& mount : mounts_agreed_elsewhere(context, project, work, with_settings)) {
    std::erase_if(added, [&](const MountForm& own) { return own.has_consent && path_is_within(own.path, mount.path); });
    added.push_back(mount);
  }
  form.mounts.insert(form.mounts.begin(), added.begin(), added.end());
  return added;
}

}  // namespace

Outcome tell_submitted(Context& context, const SubmitForm& form, const Reply& reply) {
  const auto& manner = form.manner;
  const auto answer = nlohmann::json::parse(reply.body, nullptr, false);
  const auto id = text_of(answer, "id");
  if (id.empty()) {
    return internal_error(
        tr("the daemon's answer can't be read: check with hansa version that hansa and hansad have the same version"));
  }
  const auto on_broken_pipe = std::signal(SIGPIPE, SIG_IGN);
  if (manner.json) {
    print(reply.body + "\n");
  } else if (manner.parsable || !manner.quiet) {
    print((manner.parsable ? "" : "Submitted batch job ") + shown_id(answer, manner.numbers) + "\n");
  }
  const int lost = flush_output();
  std::signal(SIGPIPE, on_broken_pipe);
  if (lost != 0) {
    return internal_error(
        tr("job {} was submitted, but its id could not be written to standard output: {}", id, std::strerror(lost)));
  }
  tell_time_limit(form, answer);
  tell_budget(form, answer);
  if (const auto address = text_of(answer, "address"); !address.empty() && !manner.quiet && !manner.json) {
    const auto name = address.substr(address.rfind('/') + 1);
    remark(
        flag_of(answer, "is_update")
            ? tr("this updates the service {}. To go back without losing a request, submit its earlier version again",
                 name)
            : tr("the service has the address {}. Make a key for it with hansa token create --service {}", address,
                 name));
  }
  auto ended = manner.wait ? wait_for(context.daemon, {id}) : 0;
  if (!ended || !manner.wait || !flag_of(answer, "remote")) return ended;
  auto merged = merge_results(context.daemon, id);
  return merged && *ended != 0 ? ended : merged;
}

Status complete_form(Daemon& daemon, const Project& project, const Work& work, SubmitForm& form) {
  adopt_image_of_steps(daemon, work, form);
  const auto completed = project.complete(form);
  return completed ? add_pyxis_mounts(work, form) : completed;
}

Result<Reply> send_job(Context& context, const Work& work, SubmitForm form) {
  if (form.in_folder && form.names_files())
    return usage_error(tr("--in-place can't be combined with --input, --workdir, --output or --checkpoint"));
  if (std::error_code gone; form.in_folder && std::filesystem::current_path(gone).empty())
    return refusal(tr("the current folder was deleted: change to one that exists, and submit again"));
  if (auto checked = check_streams(form); !checked) return checked.error();
  inherit_from_this_process(form);
  const auto shape = shape_of(form);
  if (!shape) return shape.error();
  if (names_rental(context.daemon, form)) std::erase(form.left_out, "--reservation");
  if (const auto warning = describe_limited_options(form); !warning.empty()) remark(warning);
  if (form.sites.empty() &&
      (std::ranges::contains(form.left_out, "--clusters") || std::ranges::contains(form.left_out, "--cluster")))
    remark(tr("to choose where the job runs, name sites with --sites on the command line"));
  warn_of_model_without_count(form);
  WorkspaceCopy copy;
  if (auto taken = copy.take_over(context.daemon, form); !taken) return taken.error();
  const auto project = Project::of_current_folder();
  if (!project) return project.error();
  if (auto completed = complete_form(context.daemon, *project, work, form); !completed) return completed.error();
  const SubmitMisses misses(context, *project, form);
  const auto added_mounts = add_agreed_mounts(context, *project, work, misses, form);
  if (auto agreed = project->enforce_consent(context.daemon, work, form); !agreed) return agreed.error();
  if (!form.image.empty()) adopt_flags_of_steps(context.daemon, work.script, form.passed_through);
  tell_what_stays(form);
  if (form.service.empty()) tell_if_no_result_is_named(form);
  SubmitMounts mounts(context.daemon, form);
  if (auto asked = mounts.ask_site(); !asked) return asked.error();
  tell_if_site_hands_nothing_on(context.daemon, form);
  const SubmitFolder folder(form);
  auto bundle = pack_with_consent(context, *project, work, form, folder);
  if (!bundle) return bundle.error();
  if (auto looked = mounts.look_at_files(folder); !looked) return tell_of_gone_mounts(project->file()), looked.error();
  if (auto packed = mounts.pack(*bundle); !packed) return packed.error();
  const auto evidence = Evidence::of(*project);
  wait_for_files_of_submitit(work, evidence, form);
  auto job = job_json(work, form, *shape);
  project->pass_on(job);
  open_at_home(project->file().mounts, added_mounts, form, job);
  if (!bundle->manifest.empty()) {
    if (auto fits = fit_into_message(*bundle, text_bytes(work, form)); !fits) return fits.error();
    job["inputs"] = bundle->json();
  }
  if (form.chdir.empty() && !bundle->workdir.empty()) job["workdir"] = bundle->workdir;
  copy.add_image(job);
  // In a copy, the job finds all that it names in its home.
  auto ties = form.workspace_copy.empty() ? add_needs(context, {work, form, folder, *bundle, evidence}, misses, job)
                                          : JobTies{};
  if (!ties) return ties.error();
  if (auto withheld = withhold_variables(context.daemon, work, form, job); !withheld) return withheld.error();
  misses.add_to(work, form, job);
  mounts.add_to(job, ties->need);
  folder.add_to(job, ties->need);
  if (!ties->advice.empty()) job["remarks"]["lines"].push_back(ties->advice);
  if (!form.manner.test_only && !bundle->manifest.empty()) {
    if (const auto body = context.daemon.write(job); !body) return body.error();
    if (auto sent = upload(context.daemon, *bundle); !sent) return sent.error();
  }
  if (auto sent = send_images(context.daemon, job, form.manner.test_only); !sent) return sent.error();
  tell_day_cost(context.daemon, job, form);
  auto reply = post_job(context.daemon, std::move(job), form.manner);
  if (reply && mounts.home().is_remote && !form.manner.test_only) remember_for_merge(*reply, work, form, mounts.home());
  if (reply) folder.tell(nlohmann::json::parse(reply->body, nullptr, false), form, ties->need);
  if (reply) copy.tell(*reply, form);
  if (reply && !ties->advice.empty() && !form.manner.quiet && !form.manner.json && !form.manner.parsable)
    remark(ties->advice);
  return reply;
}

Result<std::string> submit_quietly(Context& context, const Work& work,
                                   const std::vector<std::pair<std::string, std::string>>& options) {
  const auto form = gather_form(work, [&](SubmitForm& into) -> Status {
    for (const auto& [name, value] : options) {
      if (auto applied = apply_submit_option(name, value, into); !applied) return applied;
    }
    into.manner.quiet = true;
    return success();
  });
  const auto reply = form ? send_job(context, work, *form) : form.error();
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  return answer ? Result<std::string>(text_of(*answer, "id")) : answer.error();
}

Outcome submit_job(Context& context, const Work& work, const SubmitForm& form) {
  const auto reply = send_job(context, work, form);
  if (!reply) return reply.error();
  const auto& manner = form.manner;
  if (!manner.test_only) return tell_submitted(context, form, *reply);
  return manner.numbers ? say_quote(reply->body) : print_quote(reply->body, manner.json, context.coloured);
}

}  // namespace hansa::client
