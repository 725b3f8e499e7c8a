// hansad: the daemon of one site. Parses, wires, runs; waits for signals.
#include <malloc.h>
#include <signal.h>
#include <sys/resource.h>
#include <systemd/sd-daemon.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>
#include <string_view>

#include "messages/restore.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/heap.hpp"
#include "src/base/os/standard_output.hpp"
#include "src/base/os/time_slice.hpp"
#include "src/bin/hansad/daemon.hpp"
#include "src/bin/hansad/daemon_verdict.hpp"
#include "src/bin/hansad/options.hpp"
#include "src/site/config/preflight.hpp"
#include "src/site/local_users/folder_access.hpp"

namespace {

constexpr int exit_usage = 2;
constexpr int exit_config = 78;  // EX_CONFIG: only an operator can help, so systemd does not try again
constexpr int exit_failed = 1;

constexpr std::string_view help =
    "hansad --config FILE   run the daemon of one site (hansa init writes FILE)\n"
    "hansad --check FILE    try a job, and print what would stop the site and what is unwise\n"
    "hansad --peer FILE     print the [[peer]] table that other sites add to their hansad.toml\n"
    "hansad --version       print the version\n"
    "SIGHUP reloads the peers, the policy, the templates, [backup], the TLS files and the log level.\n"
    "hansa reload does the same, and prints the verdict.\n"
    "SIGTERM returns waiting guests and stops the daemon; running jobs continue.\n";

std::atomic<bool> failed{false};

void on_fatal(const std::string& text) {
  hansa::log_event(hansa::LogSeverity::critical, "fatal", {{"text", text}});
  failed = true;
  kill(getpid(), SIGTERM);
}

// A site alone opens about 40 files, and some for each peer and job. Where they run out, nothing goes on.
constexpr rlim_t open_files_min = 129;

// The soft limit of jobs. Only a service has one that somebody may have chosen for it.
std::uint64_t open_files_of_jobs() {
  constexpr std::uint64_t usual = 1024;
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return usual;
  return getenv("NOTIFY_SOCKET") != nullptr ? files.rlim_cur : std::min<std::uint64_t>(files.rlim_cur, usual);
}

// A descriptor or two for each run and user: the soft limit is for programs that use select().
bool raise_file_limit() {
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return true;
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
  if (files.rlim_max >= open_files_min) return true;
  std::fprintf(stderr,
               "hansad: it may open %llu files and needs at least %llu, better 4096: raise LimitNOFILE in "
               "its systemd unit, or ulimit -Hn\n",
               static_cast<unsigned long long>(files.rlim_max), static_cast<unsigned long long>(open_files_min));
  return false;
}

// Jobs inherit the limit, and RDMA needs locked memory. A service keeps what its unit says.
void raise_locked_memory_limit() {
  rlimit locked{.rlim_cur = RLIM_INFINITY, .rlim_max = RLIM_INFINITY};
  if (getenv("NOTIFY_SOCKET") != nullptr || setrlimit(RLIMIT_MEMLOCK, &locked) == 0) return;
  getrlimit(RLIMIT_MEMLOCK, &locked);
  locked.rlim_cur = locked.rlim_max;
  setrlimit(RLIMIT_MEMLOCK, &locked);
}

// Jobs are parsed in one thread and kept by another: more arenas are more half-empty ones. Large passing buffers, as of
// a request with 10,000 jobs, go back to the system when they are done with.
void be_frugal_with_memory() {
  mallopt(M_ARENA_MAX, 2);
  hansa::give_large_buffers_back();
}

sigset_t watched_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : {SIGTERM, SIGINT, SIGHUP, SIGUSR2}) sigaddset(&set, number);
  return set;
}

void on_restart() {
  kill(getpid(), SIGUSR2);
}

// Until READY=1. Type=notify-reload also wants the time, to tell this reload from an earlier one.
void tell_systemd_of_reload() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%lld", now.tv_sec * 1'000'000LL + now.tv_nsec / 1'000);
}

void reload(hansa::Daemon& daemon) {
  tell_systemd_of_reload();
  daemon.reload();
  sd_notify(0, "READY=1");
}

// Whether the daemon shall begin anew.
bool watch(hansa::Daemon& daemon) {
  constexpr std::uint64_t beat_min_us = 10'000;  // a shorter watchdog would keep a core busy
  const auto signals = watched_signals();
  std::uint64_t watchdog_us = 0;
  sd_watchdog_enabled(0, &watchdog_us);
  const std::uint64_t every_us = watchdog_us > 0 ? std::max(watchdog_us / 3, beat_min_us) : 3'600'000'000;
  const timespec every{.tv_sec = static_cast<time_t>(every_us / 1'000'000),
                       .tv_nsec = static_cast<long>(every_us % 1'000'000 * 1'000)};
  while (true) {
    const int number = sigtimedwait(&signals, nullptr, &every);
    if (number == SIGTERM || number == SIGINT) return false;
    if (number == SIGUSR2) return true;
    if (number == SIGHUP) reload(daemon);
    if (watchdog_us > 0 && daemon.is_alive(std::chrono::seconds(10))) sd_notify(0, "WATCHDOG=1");
  }
}

int run(const std::string& config_path) {
  auto config = hansa::load_config(config_path);
  if (!config) {
    std::fprintf(stderr, "hansad: %s\n", config.error().text.c_str());
    return exit_config;
  }
  hansa::set_up_log(hansa::to_word(config->log_level));
  hansa::set_log_style(hansa::log_style_of(*config));
  const auto signals = watched_signals();
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signal(SIGPIPE, SIG_IGN);
  const auto open_files = open_files_of_jobs();
  if (!raise_file_limit()) return exit_failed;
  raise_locked_memory_limit();
  be_frugal_with_memory();
  while (true) {
    // Where jobs run on other machines, short turns would only cost switches, in each sbatch too.
    hansa::ask_for_slice(config->backend.traits().runs_on_other_machines ? hansa::usual_slice_ns
                                                                         : hansa::short_slice_ns);
    const auto site = config->site.value;
    auto daemon = hansa::Daemon::start(config_path, std::move(*config), open_files, on_fatal, on_restart);
    if (!daemon) {
      std::fprintf(stderr, "hansad: %s\n", daemon.error().text.c_str());
      return hansa::reason_of(daemon.error()).code == hansa::ReasonCode::copy_is_held ? exit_config : exit_failed;
    }
    hansa::log_event(hansa::LogSeverity::info, "ready",
                     {{"site", site}, {"version", std::string(hansa::hansa_version)}});
    sd_notify(0, "READY=1");
    (*daemon)->warn_of_machine();
    const bool again = watch(**daemon);
    if (again) {
      tell_systemd_of_reload();
    } else {
      sd_notify(0, "STOPPING=1");
    }
    hansa::log_event(hansa::LogSeverity::info, again ? "restarting" : "stopping", {{"site", site}});
    daemon->reset();
    if (!again) return failed ? exit_failed : 0;
    config = hansa::load_config(config_path);
    if (config) continue;
    std::fprintf(stderr, "hansad: %s\n", config.error().text.c_str());
    return exit_config;
  }
}

int check(const std::string& config_path) {
  const auto config = hansa::load_config(config_path);
  if (!config) {
    std::fprintf(stderr, "hansad: %s\n", config.error().text.c_str());
    return exit_config;
  }
  const auto [obstacles, warnings] = hansa::preflight(hansa::judge_all_files(*config));
  for (const auto& text : obstacles) std::fprintf(stderr, "hansad: %s\n", text.c_str());
  for (const auto& text : warnings) std::fprintf(stderr, "hansad: warning: %s\n", text.c_str());
  return obstacles.empty() && raise_file_limit() ? 0 : exit_config;
}

int print_peer(const std::string& config_path) {
  const auto config = hansa::load_config(config_path);
  const auto keys = config ? hansa::load_keys(config->keys) : hansa::Result<hansa::SiteKeys>(config.error());
  if (!keys) {
    std::fprintf(stderr, "hansad: %s\n", keys.error().text.c_str());
    return exit_config;
  }
  std::fputs(hansa::peer_table(hansa::as_peer(*config, *keys)).c_str(), stdout);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 0 && argv[0] == hansa::folder_helper_name) return hansa::run_folder_helper();
  const std::string_view verb = argc > 1 ? argv[1] : "";
  const auto answered = [](int code) { return hansa::exit_code_after_output("hansad", code); };
  if (verb == "--help" || verb == "-h") return answered(std::fputs(help.data(), stdout) < 0);
  if (verb == "--version") return answered(std::printf("hansad %s\n", hansa::hansa_version) < 0);
  if (verb == "--check" && argc == 3) return answered(check(argv[2]));
  if (verb == "--peer" && argc == 3) return answered(print_peer(argv[2]));
  if (verb != "--config" || argc != 3) {
    std::fprintf(stderr, "hansad: name the site's configuration: hansad --config DIR/hansad.toml (hansad --help)\n");
    return exit_usage;
  }
  return run(argv[2]);
}
