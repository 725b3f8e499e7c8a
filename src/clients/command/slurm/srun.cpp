// srun and salloc: steps in a job, and allocations for steps that are started from outside.
#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "src/api/job_options/sbatch_options.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/slurm/steps/step_image.hpp"
#include "src/clients/command/slurm/steps/steps.hpp"
#include "src/clients/command/slurm/steps/task_group.hpp"
#include "src/clients/command/slurm/streamed_allocation.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

constexpr const char* serve_option = "--serve-steps";

Outcome run_step_of_slurm_job(Args args) {
  if (const auto folder = from_environment("HANSA_SLURM_RUN_FOLDER"); !folder.empty()) {
    if (auto led = lead_tasks_into_mounts(args, folder); !led) return led.error();
  }
  const auto server = from_environment("HANSA_STEP_SERVER");
  return server.empty() ? run_slurm_step(std::move(args)) : run_remote_step(args, server, std::to_string(::geteuid()));
}

// A job that holds resources for a command of this machine, and ends with it.
class HeldAllocation {
 public:
  HeldAllocation(Context& context, bool talks) : context_(context), talks_(talks) {}

  Outcome run(bool at_once, const std::vector<std::string>& command) {
    const auto variables = await_start(at_once);
    const Fd owner = unix_socket_at(socket_, ::connect);
    auto code = variables ? run_command_in(command, *variables) : variables.error();
    if (variables && talks_) complain("Relinquishing job allocation " + job_);
    const auto byte = static_cast<char>(code ? *code : 1);
    if (::send(owner.get(), &byte, 1, MSG_NOSIGNAL) != 1)
      (void)context_.daemon.ask({.method = "POST", .target = "/v1/jobs/" + job_ + "/cancel"});
    (void)read_json(context_.daemon, "/v1/jobs/" + job_ + "?wait=2");
    if (!log_.empty()) ::unlink(log_.c_str());
    return code;
  }

  Status submit(SubmitForm form, const std::string& site) {
    form.sites = {site};
    if (!form.image.empty() && ::access(".", W_OK) == 0) {  // or steps in the image would not see this folder
      form.in_folder = true;
      form.stdout_path = log_ = ".hansa-allocation-" + random_key();
    }
    const auto reply =
        send_job(context_, {.arguments = {"hansa-srun", serve_option, socket_, std::to_string(::geteuid())}}, form);
    if (!reply) return reply.error();
    job_ = text_of(nlohmann::json::parse(reply->body, nullptr, false), "number");
    return job_.empty() ? usage_error("--test-only is for sbatch") : success();
  }

 private:
  // Returns a pending signal's number, or -1 if a key such as Ctrl-C sent it. Returns 0 for none, SIGCHLD or SIGWINCH.
  int take_signal() const {
    for (signalfd_siginfo signal{}; ::read(signals_.get(), &signal, sizeof signal) > 0;) {
      if (signal.ssi_signo != SIGCHLD && signal.ssi_signo != SIGWINCH)
        return signal.ssi_code == SI_KERNEL && signal.ssi_signo != SIGHUP ? -1 : static_cast<int>(signal.ssi_signo);
    }
    return 0;
  }

  Result<StepVariables> await_start(bool at_once) {
    auto tell_at = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    for (std::string log; take_signal() == 0;) {
      auto reply =
          ask_for_news(context_.daemon, "/v1/jobs/" + job_ + "/logs?offset=" + std::to_string(log.size()), "&wait=0.5");
      if (!reply) return reply.error();
      log += reply->body;
      const auto told = nlohmann::json::parse(log.substr(log.rfind("\n{") + 1), nullptr, false);
      if (told.is_object()) return told.get<StepVariables>();
      if (reply->headers["x-hansa-complete"] == "true")
        return refusal("job " + job_ + " has ended: hansa job " + job_ + " says why");
      if (std::chrono::steady_clock::now() < tell_at) continue;
      if (at_once) return refusal("Unable to allocate resources: Requested nodes are busy");
      complain("job " + job_ + " queued and waiting for resources");
      tell_at = std::chrono::steady_clock::time_point::max();
    }
    return refusal("Job allocation " + job_ + " has been revoked");
  }

  // Signals from the terminal are not passed on, because the command gets them directly.
  Outcome run_command_in(const std::vector<std::string>& command, StepVariables variables) const {
    if (talks_) complain("Granted job allocation " + job_);
    std::error_code ignored;
    variables["SLURM_SUBMIT_DIR"] = std::filesystem::current_path(ignored);
    variables["HANSA_STEP_SOCKET"] = socket_;
    ::setenv("PATH", (helper_path("slurm") + ":" + from_environment("PATH")).c_str(), 1);
    variables.merge(current_variables());
    const pid_t child = ::fork();
    if (child < 0) return internal_error("can't start " + command[0]);
    if (child == 0) become_program(command, variables);
    int status = 0;
    for (pollfd wait{signals_.get(), POLLIN}; ::waitpid(child, &status, WNOHANG) == 0;) {
      ::poll(&wait, 1, -1);
      if (const int signal = take_signal(); signal > 0) ::kill(child, signal);
    }
    return shell_code(status);
  }

  Context& context_;
  const bool talks_;
  const Fd signals_ = catch_signals();
  const std::string socket_ = "@hansa-steps-" + random_key();
  std::string job_;
  std::string log_;  // the job's log file in the current folder; empty if the site keeps the log
};

// Whether one of the sites offers to run a minimal job that this user may open a shell in.
bool offers_sessions(Daemon& daemon, const std::vector<std::string>& sites, const std::vector<std::string>& pools) {
  const nlohmann::ordered_json job{{"script", "#!/bin/sh\n"},
                                   {"resources", {{"pools", pools}, {"time_limit_s", 60}}},
                                   {"placement", {{"sites", sites}}},
                                   {"passed_through", {{"reach", ""}}}};
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/jobs?test_only=1", .json = &job});
  return reply && std::ranges::any_of(list_of(nlohmann::json::parse(reply->body, nullptr, false), "quotes"),
                                      [](const auto& line) { return flag_of(line, "offers"); });
}

// The sites that -M names, or else those that have a requested partition which this site lacks. Empty means any site.
std::vector<std::string> sites_for_allocation(Daemon& daemon, const Args& options, const SubmitForm& form,
                                              const std::string& home) {
  if (const auto named = options.last("clusters"))
    return *named == "all" ? std::vector<std::string>() : split(*named, ',');
  if (form.pools.empty() || !form.sites.empty()) return form.sites;
  std::vector<std::string> sites;
  const auto known = read_json(daemon, "/v1/sites");
  if (!known) return sites;
  const auto is_named = [&](const auto& pool) { return std::ranges::count(form.pools, text_of(pool, "pool")) > 0; };
  for (const auto& site : list_of(*known, "sites")) {
    if (std::ranges::any_of(list_of(site, "pools"), is_named)) sites.push_back(text_of(site, "site"));
  }
  const bool leaves =
      !sites.empty() && std::ranges::count(sites, home) == 0 && offers_sessions(daemon, sites, form.pools);
  return leaves ? sites : std::vector<std::string>();
}

// Builds srun's command line without the options that only choose the allocation. If the job may run elsewhere, it also
// drops accounts, partitions and the like, which another site's Slurm does not know.
std::vector<std::string> srun_in_allocation(const std::string& srun, Args args, bool may_be_elsewhere) {
  std::erase_if(args.given, [&](const auto& given) {
    return is_among(given.first, " clusters idle travel workspace sites ") ||
           (may_be_elsewhere && is_among(given.first, " account constraint dependency partition qos reservation "));
  });
  args.words = {"--"};
  auto words = as_words(args);
  words.insert(words.begin(), srun);
  return words;
}

// Runs the command `local` here if the user's own site takes the job. Otherwise the command runs in the job, by stream.
Outcome run_in_allocation(Context& context, const Args& options, StreamedAllocation wanted,
                          const std::vector<std::string>& local) {
  const auto version = read_json(context.daemon, "/v1/version");
  if (!version) return version.error();
  const auto home = text_of(*version, "site");
  auto& form = wanted.form;
  const auto words = as_words(allocation_options(options));
  std::span<const std::string> rest = words;
  if (auto read = apply_sbatch_words(rest, form); !read) return read.error();
  form.sites = sites_for_allocation(context.daemon, options, form, home);
  wanted.at_once = options.has("immediate");
  const bool may_stay = form.sites == std::vector{home} || (form.sites.empty() && !options.has("clusters"));
  if (may_stay && !context.daemon.address().socket_path.empty() && form.workspace.empty() && !options.has("idle")) {
    sigset_t blocked;
    ::sigprocmask(SIG_BLOCK, nullptr, &blocked);
    HeldAllocation here(context, wanted.talks);
    const auto submitted = here.submit(form, home);
    if (submitted) return here.run(wanted.at_once, local);
    if (submitted.error().kind != ErrorKind::refused || !form.sites.empty()) return submitted.error();
    ::sigprocmask(SIG_SETMASK, &blocked, nullptr);
  }
  return run_streamed_allocation(context, wanted);
}

}  // namespace

Outcome alias_srun(Context& context, const Args& given) {
  const auto& words = given.words;
  if (words.size() == 3 && words[0] == serve_option)
    return serve_steps(words[1], static_cast<uid_t>(std::stoul(words[2])));
  if (words.size() == 1 && words[0] == "--serve-image-steps") return serve_image_steps();
  if (!words.empty() && words[0] == hold_option) return hold_allocation();
  if (!words.empty() && words[0] == own_option) return own_allocation();
  auto args = parse_srun(words);
  if (!args) return args.error();
  if (words.size() == 1 && args->has("version")) return run_slurm_step(*args);
  if (args->words.empty()) return usage_error("No command given to execute");
  const auto job = from_environment("SLURM_JOB_ID");
  if (args->last("jobid").value_or(job) != job)
    return refusal("--jobid: steps can be started only from within their job");
  if (job.empty()) {
    auto local = srun_in_allocation(helper_path("hansa-srun"), *args, false);
    local.insert(local.end(), args->words.begin(), args->words.end());
    return run_in_allocation(context, with_srun_variables(*args, false),
                             {.form = {.name = name_of_step(*args)},
                              .program = args->words,
                              .starter = srun_in_allocation("hansa-srun", *args, true),
                              .is_session = args->has("pty")},
                             local);
  }
  // hansa prepare --run sets this variable, so that each task runs under strace (watch/watched_run.cpp).
  if (const auto tracer = from_environment("HANSA_STEP_TRACER"); !tracer.empty() && !args->has("multi-prog")) {
    if (job == "0") become_program(args->words, current_variables());
    args->words.insert(args->words.begin(), tracer);
  }
  const bool has_slurm = !from_environment("HANSA_SLURM_JOB_ID").empty() || from_environment("HANSA_RUN").empty();
  if (auto settled = settle_step_image(*args, has_slurm); !settled) return settled.error();
  if (!from_environment("HANSA_SLURM_JOB_ID").empty()) return run_step_of_slurm_job(*args);
  if (const auto socket = from_environment("HANSA_STEP_SOCKET"); !socket.empty())
    return run_remote_step(*args, socket, from_environment("HANSA_STEP_UID"));
  return from_environment("HANSA_RUN").empty() ? run_slurm_step(*args)
                                               : run_local_step(with_srun_variables(*args, true));
}

Outcome alias_salloc(Context& context, const Args& given) {
  const auto args = parse_srun(given.words);
  if (!args) return args.error();
  const auto shell = from_environment("SHELL");
  return run_in_allocation(
      context, *args,
      {.form = {.name = "interactive"}, .program = args->words, .is_session = true, .talks = !args->has("quiet")},
      args->words.empty() ? std::vector{shell.empty() ? "/bin/sh" : shell} : args->words);
}

}  // namespace hansa::client
