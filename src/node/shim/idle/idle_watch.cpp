#include "src/node/shim/idle/idle_watch.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "hansa/types/sessions/notice.hpp"
#include "messages/sessions.hpp"
#include "src/node/run/disk_warning.hpp"
#include "src/node/shim/idle/activity.hpp"

namespace hansa {
namespace {

std::string utc_now() {
  const auto now = std::time(nullptr);
  std::tm parts{};
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%FT%TZ", ::gmtime_r(&now, &parts))};
}

// Warns of the time limit, the idle stop, a full disk and a lack of memory, in the log and on the job's terminals.
class SessionWatch {
 public:
  SessionWatch(Activity activity, int control_folder, const RunSpec& spec, const GuestDisk& disk,
               const MemoryKills& kills, int log)
      : activity_(std::move(activity)),
        control_(control_folder),
        spec_(spec),
        disk_(disk),
        kills_(kills),
        log_(log),
        idle_ms_(std::int64_t{spec.launch.idle_s.value_or(0)} * 1'000),
        limit_ms_(spec.time_limit_us / 1'000) {}

  void wait_until_idle() {
    const auto shortest_ms = std::min(idle_ms_ > 0 ? idle_ms_ : INT64_MAX, limit_ms_ > 0 ? limit_ms_ : INT64_MAX);
    for (;;) {
      const auto news = watch_limits_for(std::clamp<std::int64_t>(shortest_ms / 10, 1'000, 30'000));
      const auto now = wall_ms();
      active_ = activity_.has_worked() ? now : std::max(active_, activity_.last_input());
      if (!news.empty()) tell(news);
      warn_of_limit(now);
      if (idle_ms_ > 0 && is_over(now)) return;
    }
  }

 private:
  // Writes the message in both languages, because the wrapper does not know its user's language. The page shows
  // the English lines of the log as events, so they end with the time.
  void tell(const Reason& news, bool on_terminals = true) const {
    for (const auto language : {Language::en, Language::zh}) {
      const auto line = "hansa: " + to_text(news, language);
      write_all(log_, line + (language == Language::en ? " [" + utc_now() + "]\n" : "\n"));
      if (on_terminals) activity_.tell_terminals((language == Language::en ? "\r\n" : "") + line + "\r\n");
    }
  }

  // Waits, and returns early with the news if a program is killed for memory, or the disk fills or gets room again.
  Reason watch_limits_for(std::int64_t time_ms) {
    for (; time_ms > 0; time_ms -= 1'000) {
      reserve_room_in_log();
      ::poll(nullptr, 0, static_cast<int>(std::min<std::int64_t>(time_ms, 1'000)));
      if (const auto kills = kills_.count(); kills > std::exchange(told_kills_, kills))
        return ReasonCode::session_memory_kill;
      auto lack = lack_of_room();
      if (lacks_room_ == !lack.empty()) continue;
      lacks_room_ = !lacks_room_;
      return lacks_room_ ? lack : Reason(ReasonCode::session_disk_free);
    }
    return {};
  }

  Reason lack_of_room() const {
    if (!disk_.why_full().empty()) return ReasonCode::session_disk_full;
    if (::faccessat(control_, disk_warning_file, F_OK, 0) != 0) return {};
    return {ReasonCode::session_disk_over,
            {{"most_mib", spec_.disk_bytes_max >> 20}, {"left_s", disk_warning_time.count()}}};
  }

  // The log lies on the disk that may fill, and the warning must still fit.
  void reserve_room_in_log() const {
    if (struct stat log{}; disk_.logs_folder() >= 0 && ::fstat(log_, &log) == 0)
      ::fallocate(log_, FALLOC_FL_KEEP_SIZE, log.st_size, 16 << 10);
  }

  void warn_of_limit(std::int64_t now) {
    const auto left_ms = started_ + limit_ms_ - now;
    if (limit_ms_ > 0 && left_ms <= session_notice_ms(limit_ms_) && !std::exchange(has_told_limit_, true))
      tell({ReasonCode::session_ending, {{"left_s", std::max<std::int64_t>(0, left_ms / 1'000)}}});
  }

  // Whether to stop the session now; warns first. The slow scan of the workspace runs only if all else looks idle.
  bool is_over(std::int64_t now) {
    const auto notice_ms = std::min<std::int64_t>(idle_ms_ / 3, 300'000);
    const auto is_due = [&] { return now >= active_ + idle_ms_ - notice_ms; };
    if (is_due()) active_ = std::max(active_, activity_.last_change());
    if (!is_due()) {
      if (std::exchange(warned_, 0) != 0) tell(ReasonCode::session_in_use, /*on_terminals=*/false);
      return false;
    }
    if (warned_ > active_) return now >= warned_ + notice_ms;
    warned_ = now;
    tell({ReasonCode::session_idle, {{"left_s", (notice_ms + 999) / 1'000}}});
    return false;
  }

  Activity activity_;
  const int control_;
  const RunSpec& spec_;
  const GuestDisk& disk_;
  const MemoryKills& kills_;
  const int log_;
  const std::int64_t idle_ms_;   // 0: never idle
  const std::int64_t limit_ms_;  // 0: none
  const std::int64_t started_ = wall_ms();
  std::int64_t active_ = started_;
  std::int64_t warned_ = 0;  // when the idle warning was given; 0: not given
  bool has_told_limit_ = false;
  bool lacks_room_ = false;
  std::int64_t told_kills_ = 0;
};

}  // namespace

IdleWatch::IdleWatch(int control_folder, const RunSpec& spec, const GuestDisk& disk, const MemoryKills& kills, int log)
    : idle_s_(spec.launch.idle_s.value_or(0)) {
  if (!spec.launch.idle_s || std::strtol(spec.variable("SLURM_JOB_NUM_NODES").c_str(), nullptr, 10) > 1) return;
  const ProcessIdentity wrapper{::getpid(), process_facts(::getpid()).value_or(ProcessFacts{}).start_ticks,
                                read_boot_id()};
  watcher_ = ::fork();
  if (watcher_ != 0) return;
  ::setsid();  // a session of its own, so that it does not count as a process of the job
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != wrapper.pid) ::_exit(1);
  SessionWatch({control_folder, spec, {spec.run, wrapper, spec.cgroups}}, control_folder, spec, disk, kills, log)
      .wait_until_idle();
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
