#include "src/clients/command/slurm/streamed_allocation.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <set>

#include "hansa/types/sessions/idle.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/clients/command/files/merge_results.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
#include "src/clients/command/reach/run_in_job.hpp"
#include "src/clients/command/shared/interruptions.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

// The socket lies in the job's temporary folder, beside the file that HANSA_STEPS names.
std::string allocation_socket() {
  return from_environment("HANSA_STEPS") + ".owner";
}

// Retries for up to `break_max` while the daemon is unreachable. Each call of `ask` waits a minute before it fails.
template <class Ask>
auto ask_through_break(const Ask& ask) {
  auto answer = ask();
  for (auto minutes = streams::break_max.count();
       --minutes > 0 && !answer && answer.error().kind == ErrorKind::unreachable;)
    answer = ask();
  return answer;
}

class AllocationClient {
 public:
  AllocationClient(Context& context, const StreamedAllocation& wanted) : context_(context), wanted_(wanted) {}

  Outcome run() {
    if (auto submitted = submit(); !submitted) return submitted.error();
    const auto host = await_start();
    auto code = host ? run_command(*host) : host.error();
    if (host && wanted_.talks) complain("Relinquishing job allocation " + job_);
    const auto byte = static_cast<char>(code ? *code : 1);
    if (!host || ::send(owner_.get(), &byte, 1, MSG_NOSIGNAL) != 1) cancel_unless_ended(host ? "?wait=3" : "");
    if (!host) return code;
    auto results = await_results();
    if (code && *code == exit_stream_broken) tell_why_it_ended();
    return code && *code == 0 ? results : code;
  }

 private:
  // The program is added to the job's arguments only so that the submission finds its needs, as it does for a script.
  Status submit() {
    auto form = wanted_.form;
    form.in_folder = form.passed_through.reach = form.manner.wait = true;
    form.is_remote = context_.daemon.address().socket_path.empty();
    form.stdout_path = "/dev/null";
    if (wanted_.is_session && !form.passed_through.idle_s) form.passed_through.idle_s = usual_idle_s;
    Work work{.arguments = {"srun", hold_option}};
    work.arguments.insert(work.arguments.end(), wanted_.program.begin(), wanted_.program.end());
    const auto reply = send_job(context_, work, form);
    if (!reply) return reply.error();
    answer_ = nlohmann::json::parse(reply->body, nullptr, false);
    job_ = text_of(answer_, "number");
    return job_.empty() ? usage_error("--test-only is for sbatch") : success();
  }

  Error revoked() const { return refusal("Job allocation " + job_ + " has been revoked"); }

  void tell_once(const std::string& text) {
    if (!text.empty() && told_.insert(text).second) complain(text);
  }

  void tell_why_it_ended() {
    if (const auto job = read_json(context_.daemon, "/v1/jobs/" + job_)) tell_once(text_of(*job, "reason"));
  }

  // This is called repeatedly, because sites may answer long after the wait has begun. Each reason is printed once.
  void tell_why_it_waits() {
    tell_once("job " + job_ + " queued and waiting for resources");
    const auto why = read_json(context_.daemon, "/v1/jobs/" + job_ + "/why");
    if (!why) return;
    const auto job = object_of(*why, "job"), note = object_of(*why, "note");
    tell_once(text_of(job, "reason"));
    if (text_of(job, "reason_code") == "workspace_in_use") tell_once(text_of(job, "next"));
    if (text_of(note, "how_code") != "no_usable_bid") return;
    for (const auto& site : list_of(note, "sites")) {
      if (text_of(site, "part") == "declined") tell_once(text_of(site, "site") + ": " + text_of(site, "reason"));
    }
  }

  Result<std::string> await_start() {
    const Interruptions interruptions;
    auto tell_at = std::chrono::steady_clock::now() + std::chrono::seconds(wanted_.at_once ? 10 : 3);
    for (int pause_ms = 20; !interruptions.came_within(pause_ms); pause_ms = std::min(pause_ms + 10, 2'000)) {
      const auto reply = ask_through_break([this] { return ask_for_news(context_.daemon, "/v1/jobs/" + job_, ""); });
      if (!reply) return reply.error();
      const auto job = nlohmann::json::parse(reply->body, nullptr, false);
      if (!object_of(job, "outcome").empty())
        return refusal("job " + job_ + " has ended: hansa job " + job_ + " says why");
      if (text_of(job, "state") == "RUNNING") {
        if (auto owned = become_owner(interruptions); !owned) return owned.error();
        return text_of(job, "host");
      }
      if (std::chrono::steady_clock::now() < tell_at) continue;
      if (wanted_.at_once) return refusal("Unable to allocate resources: Requested nodes are busy");
      tell_why_it_waits();
      tell_at = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    }
    return revoked();
  }

  // Forks a child that holds the stream on which the job gets its exit code. The child outlives this process and its
  // group, so it can tell the job at once that srun is gone. A broken connection alone could be a network fault.
  Status become_owner(const Interruptions& interruptions) {
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return revoked();
    owner_ = Fd(ends[0]);
    if (const Fd far(ends[1]); ::fork() == 0) {
      ::setsid();
      owner_.reset();
      ::dup2(far.get(), 0);
      ::dup2(far.get(), 1);
      keep_owning();
    }
    char ready = 0;
    if (interruptions.came_within(-1, owner_.get()) || ::read(owner_.get(), &ready, 1) != 1) return revoked();
    return success();
  }

  // Runs in the forked child, and keeps the stream for the exit code open. It retries, as a job that has just started
  // may refuse streams. It is silent about broken connections, which the stream of the user's command reports.
  [[noreturn]] void keep_owning() const {
    const Fd errors(::dup(2));
    ::dup2(Fd(::open("/dev/null", O_WRONLY)).get(), 2);
    const auto open = [this] {
      return run_in_job(context_.daemon.address(), job_, {.command = {"hansa-srun", own_option}},
                        {.outlives_breaks = true});
    };
    auto ended = open();
    for (int pause_ms = 200; !ended && ended.error().kind != ErrorKind::unreachable && pause_ms < 1'000;
         pause_ms *= 2) {
      ::poll(nullptr, 0, pause_ms);
      ended = open();
    }
    ::dup2(errors.get(), 2);
    if (!ended) complain(ended.error().text);
    ::_exit(0);
  }

  Outcome run_command(const std::string& host) const {
    if (wanted_.talks) complain("Granted job allocation " + job_);
    const auto folder = object_of(answer_, "folder");
    const bool is_in_place = flag_of(folder, "in_place") && text_of(answer_, "id") == host + "-" + job_;
    if (!is_in_place && !wanted_.form.manner.quiet) {
      complain(flag_of(folder, "travels")
                   ? tr("job {} runs at {}, in a copy of this folder: its changes come back when it ends", job_, host)
                   : tr("job {} runs at {}, without this folder", job_, host));
    }
    auto command = wanted_.starter;
    command.insert(command.end(), wanted_.program.begin(), wanted_.program.end());
    const bool has_terminal = wanted_.is_session && ::isatty(0) != 0 && (!wanted_.starter.empty() || ::isatty(1) != 0);
    return run_in_job(context_.daemon.address(), job_, {.command = command},
                      {.has_terminal = has_terminal, .passes_signals = !has_terminal, .outlives_breaks = true});
  }

  // Does not cancel a job that has ended by itself, so that the job keeps its own state and reason.
  void cancel_unless_ended(const char* wait) const {
    const auto reply = ask_for_news(context_.daemon, "/v1/jobs/" + job_, wait);
    if (reply && object_of(nlohmann::json::parse(reply->body, nullptr, false), "outcome").empty())
      (void)context_.daemon.ask({.method = "POST", .target = "/v1/jobs/" + job_ + "/cancel"});
  }

  Outcome await_results() const {
    const auto id = text_of(answer_, "id");
    auto ended = ask_through_break([&] { return wait_for(context_.daemon, {id}); });
    if (!ended || !flag_of(answer_, "remote")) return ended;
    auto merged = merge_results(context_.daemon, id);
    return merged && *ended != 0 ? ended : merged;
  }

  Context& context_;
  const StreamedAllocation& wanted_;
  nlohmann::json answer_;  // the daemon's answer to the submission
  std::string job_;
  Fd owner_;
  std::set<std::string> told_;
};

}  // namespace

Outcome run_streamed_allocation(Context& context, const StreamedAllocation& wanted) {
  return AllocationClient(context, wanted).run();
}

Outcome hold_allocation() {
  constexpr int patience_ms = std::chrono::milliseconds(streams::break_max).count();
  const Fd listener = unix_socket_at(allocation_socket(), ::bind);
  pollfd wait{listener.get(), POLLIN};
  if (::listen(listener.get(), 1) != 0 || ::poll(&wait, 1, patience_ms) <= 0)
    return refusal("nobody came for this allocation");
  const Fd owner(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  unsigned char code = 0;
  return ::read(owner.get(), &code, 1) == 1 ? Outcome(code) : refusal(tr("the allocation has lost its client"));
}

// Retries until hold_allocation() listens, since the job's setup command may still be running.
Outcome own_allocation() {
  Fd holder;
  for (pollfd input{0, POLLIN}; !(holder = unix_socket_at(allocation_socket(), ::connect)).valid();) {
    if (::poll(&input, 1, 50) != 0) return 1;
  }
  char code = 0;
  return write_all(1, "\n") && ::read(0, &code, 1) == 1 && write_all(holder.get(), {&code, 1}) ? 0 : 1;
}

}  // namespace hansa::client
