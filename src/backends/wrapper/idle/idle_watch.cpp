#include "src/backends/wrapper/idle/idle_watch.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>

#include "messages/sessions.hpp"
#include "src/backends/wrapper/idle/activity.hpp"

namespace hansa {
namespace {

// The wrapper does not know its user's language.
void warn_of_idle_stop(const Activity& activity, int log, std::int64_t left_ms) {
  const Reason warning(ReasonCode::session_idle, {{"left_s", (left_ms + 999) / 1'000}});
  for (const auto language : {Language::en, Language::zh}) {
    const auto line = "hansa: " + to_text(warning, language);
    write_all(log, line + "\n");
    activity.tell_terminals((language == Language::en ? "\r\n" : "") + line + "\r\n");
  }
}

// The workspace is walked only when a warning or the stop is due.
void wait_until_idle(Activity activity, std::int64_t idle_ms, int log) {
  const auto notice_ms = std::min<std::int64_t>(idle_ms / 3, 300'000);
  const auto pause_ms = static_cast<int>(std::clamp<std::int64_t>(idle_ms / 10, 1'000, 30'000));
  for (std::int64_t active = wall_ms(), warned = 0;;) {
    ::poll(nullptr, 0, pause_ms);
    const auto now = wall_ms();
    const auto is_due = [&] { return now >= (warned > active ? warned + notice_ms : active + idle_ms - notice_ms); };
    active = activity.has_worked() ? now : std::max(active, activity.last_input());
    if (is_due()) active = std::max(active, activity.last_change());
    if (!is_due()) continue;
    if (warned > active) return;
    warned = now;
    warn_of_idle_stop(activity, log, notice_ms);
  }
}

}  // namespace

IdleWatch::IdleWatch(int control_folder, const RunSpec& spec, int log) : idle_s_(spec.launch.idle_s.value_or(0)) {
  if (idle_s_ == 0 || std::strtol(spec.variable("SLURM_JOB_NUM_NODES").c_str(), nullptr, 10) > 1) return;
  const ProcessIdentity wrapper{::getpid(), process_facts(::getpid()).value_or(ProcessFacts{}).start_ticks,
                                read_boot_id()};
  watcher_ = ::fork();
  if (watcher_ != 0) return;
  ::setsid();  // it is no process of the job
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != wrapper.pid) ::_exit(1);
  wait_until_idle({control_folder, spec, {spec.run, wrapper, spec.cgroups}}, std::int64_t{idle_s_} * 1'000, log);
  ::_exit(0);
}

bool IdleWatch::is_over() {
  int how = 0;
  if (watcher_ <= 0 || ::waitpid(watcher_, &how, WNOHANG) != watcher_) return false;
  watcher_ = 0;
  return has_stopped_ = how == 0;
}

void IdleWatch::settle(RunStatus& status) {
  if (watcher_ > 0) ::kill(watcher_, SIGKILL);
  if (!has_stopped_ || status.ending != RunEnding::exited) return;
  status.code = status.signal = 0;
  status.reason = Reason(ReasonCode::stopped_when_idle, {{"idle_s", idle_s_}});
}

}  // namespace hansa
