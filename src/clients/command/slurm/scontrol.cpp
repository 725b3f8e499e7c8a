#include <thread>

#include "src/api/job_options/sbatch_values.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
#include "src/clients/command/jobs/rerun_job.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/scontrol_show.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

Result<Reply> control_job(Daemon& daemon, const std::string& id, const std::string& act,
                          const nlohmann::ordered_json* body = nullptr) {
  return daemon.ask({.method = "POST",
                     .target = "/v1/jobs/" + escape(id) + "/" + act,
                     .json = body,
                     .idempotency_key = random_key()});
}

// A job that has ended never changes, so it is submitted again as a new job. That goes on from what the job has saved,
// as it would in Slurm's shared folder.
Result<Reply> requeue_job(Daemon& daemon, const std::string& id) {
  const auto job = read_json(daemon, "/v1/jobs/" + escape(id));
  if (!job) return job.error();
  if (object_of(*job, "outcome").empty()) return control_job(daemon, id, "requeue");
  const auto continued = rerun_from_save(daemon, id);
  if (!continued && continued.error().kind != ErrorKind::not_found) return continued.error();
  const auto anew = continued ? Rerun() : rerun_from_start(daemon, id);
  if (!anew) return anew.error();
  for (const auto& each : continued ? *continued : std::vector{*anew})
    complain("job " + each.job + " has ended: it runs again as " + each.new_job);
  if (!continued && flag_of(object_of(*job, "request"), "requeue"))
    complain("job " + id + " has left no saved state here, so it starts from the beginning");
  return Reply();
}

Outcome control_jobs(Daemon& daemon, const std::string& act, std::span<const std::string> words) {
  if (words.empty()) return usage_error("name the jobs to " + act);
  int code = 0;
  for (const auto& word : words) {
    for (const auto& id : split(word.substr(word.find('=') + 1), ',')) {
      const auto done = act == "requeue" ? requeue_job(daemon, id) : control_job(daemon, id, act);
      if (done && act == "release") tell_what_still_waits(*done);
      if (done) continue;
      complain(invalid_job(done.error()).text);
      code = 1;
    }
  }
  return code;
}

Status read_change(const std::string& key, const std::string& value, const nlohmann::json& job,
                   nlohmann::ordered_json& change) {
  SubmitForm form;
  auto read = success();
  if (key == "NAME" || key == "JOBNAME" || key == "COMMENT") {
    change[key == "COMMENT" ? "comment" : "name"] = value;
  } else if (key == "PARTITION") {
    change["pools"] = split(value, ',');
  } else if (key == "TIMELIMIT") {
    const int sign = value.starts_with('+') ? 1 : value.starts_with('-') ? -1 : 0;
    read = sbatch_time(value.substr(sign == 0 ? 0 : 1), form);
    const auto time = static_cast<double>(form.time_s.value_or(0));
    change["time_limit_s"] = sign == 0 ? time : number_of(job, "time_limit_s") + sign * time;
  } else if (key == "DEPENDENCY") {
    if (!value.empty() && value != "0") read = sbatch_dependency(value, form);
    change["dependencies"] = dependencies_json(form);
  } else if (key == "STARTTIME") {
    read = sbatch_begin(value, form);
    change["begin_after_s"] = form.begin_after_s;
  } else {
    return usage_error(key + " can't be changed: JobName, Comment, TimeLimit, Partition, Dependency and StartTime can");
  }
  return read;
}

// A job that waits at a host can't be changed there. So this holds the job to recall it, changes it, and releases it.
Outcome change_job(Daemon& daemon, const nlohmann::json& job, const nlohmann::ordered_json& change) {
  const auto id = text_of(job, "id");
  auto done = control_job(daemon, id, "update", &change);
  const auto needs_hold = [&] { return !done && done.error().kind == ErrorKind::refused; };
  if (!needs_hold()) return done ? Outcome(0) : done.error();
  if (!text_of(job, "started").empty())
    return refusal("Job is no longer pending execution: only its name and comment can change");
  if (const auto held = control_job(daemon, id, "hold"); !held) return held.error();
  for (int attempt = 0; attempt < 200 && needs_hold(); ++attempt) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    done = control_job(daemon, id, "update", &change);
  }
  if (text_of(job, "reason_code") != "held") {
    if (const auto released = control_job(daemon, id, "release"); !released) return released.error();
  }
  return done ? Outcome(0) : done.error();
}

Outcome update_job(Daemon& daemon, std::span<const std::string> words) {
  std::map<std::string, std::string> values;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto equals = words[i].find('=');
    const auto key = in_capitals(words[i].substr(0, equals));
    if (equals == std::string::npos && ++i == words.size()) return usage_error("write " + words.back() + "=VALUE");
    values[key == "JOB" ? "JOBID" : key] = words[i].substr(equals + 1);
  }
  const auto id = values.extract("JOBID");
  if (!id || values.empty()) return usage_error("only jobs can be changed: write update JobId=ID NAME=VALUE");
  const auto job = read_json(daemon, "/v1/jobs/" + escape(id.mapped()));
  if (!job) return invalid_job(job.error());
  nlohmann::ordered_json change;
  for (const auto& [key, value] : values) {
    if (auto read = read_change(key, value, *job, change); !read) return read.error();
  }
  return change_job(daemon, *job, change);
}

}  // namespace

Outcome alias_scontrol(Context& context, const Args& args) {
  const auto command = args.words.empty() ? "" : in_capitals(args.words.front());
  const auto rest = std::span(args.words).subspan(args.words.empty() ? 0 : 1);
  auto& daemon = context.daemon;
  if (command == "SHOW" && !rest.empty()) {
    const auto equals = rest[0].find('=');
    const auto name = equals != std::string::npos ? rest[0].substr(equals + 1) : rest.size() > 1 ? rest[1] : "";
    return scontrol_show(daemon, in_capitals(rest[0].substr(0, equals)), name, args.has("oneliner"));
  }
  if (command == "HOLD" || command == "UHOLD") return control_jobs(daemon, "hold", rest);
  if (command == "RELEASE") return control_jobs(daemon, "release", rest);
  if (command == "REQUEUE") return control_jobs(daemon, "requeue", rest);
  if (command == "UPDATE") return update_job(daemon, rest);
  if (command == "VERSION") return print("slurm " + std::string(slurm_version) + "\n"), 0;
  if (command != "PING") return usage_error("the commands are show, hold, release, requeue, update, ping and version");
  const auto version = read_json(daemon, "/v1/version");
  if (!version) return version.error();
  return print("Slurmctld(primary) at " + text_of(*version, "site") + " is UP\n"), 0;
}

}  // namespace hansa::client
