#include "src/node/pod/agent.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <thread>

#include "src/base/os/step_log.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/node/accelerators/use_file.hpp"
#include "src/node/pod/pod_programs.hpp"
#include "src/node/pod/view_files.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/shim/exec/exec_server.hpp"

namespace hansa::kubernetes {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t report_every_us = 1'000'000;
constexpr std::int64_t daemon_silence_max_us = 10'000'000;
// A pod whose job has not started exits after this long without the daemon, so that it frees its accelerators.
constexpr std::int64_t unclaimed_alone_max_us = 600'000'000;

sigset_t only_term() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGTERM);
  return signals;
}

Fd listen_at(const char* path) {
  Fd listener = unix_socket_at(path, ::bind);
  ::listen(listener.get(), SOMAXCONN);
  return listener;
}

void pause_before_dialling(std::chrono::milliseconds& pause) {
  std::this_thread::sleep_for(pause);
  pause = std::min(pause * 2, 1'000ms);
}

}  // namespace

void Agent::run() {
  const auto term = only_term();
  ::sigprocmask(SIG_BLOCK, &term, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  report_.node = from_environment("HANSA_POD_NODE");
  report_.address = from_environment("HANSA_POD_ADDRESS");
  const Fd for_init = listen_at(in_pod::init_socket), for_calls = listen_at(in_pod::api_socket);
  std::thread(named_thread("termination", [this] { await_termination(); })).detach();
  std::thread(named_thread("daemon link", [this] { keep_in_touch(); })).detach();
  if (!from_environment("HANSA_POD_FILLS").empty()) {
    persist(Purpose::inputs, std::bind_front(&Agent::pull_into_claim, this));
    wait_until([] { return false; });  // obey() exits when the daemon dismisses the pod
  }
  persist(Purpose::inputs, std::bind_front(&Agent::pull_inputs, this));
  init_ = Fd(::accept4(for_init.get(), nullptr, nullptr, SOCK_CLOEXEC));
  ::unlink(in_pod::init_socket);
  change([](Report& report) { report = {.stage = PodStage::ready, .node = report.node, .address = report.address}; });
  start_job();
  std::thread(named_thread("calls", [&] { serve_calls(for_calls); })).detach();
  {
    const std::jthread logs(
        named_thread("logs", [this] { persist(Purpose::logs, std::bind_front(&Agent::send_logs, this)); }));
    const std::jthread checkpoints(named_thread("checkpoints", [this] { keep_checkpoints(); }));
    const std::jthread workspace(named_thread("workspace", [this] { mirror_workspace(); }));
    await_end();
  }
  // Send the results as often as asked: a daemon that is killed before it has recorded them asks again.
  for (;; std::this_thread::sleep_for(3s)) {
    wait_until([this] { return orders_.wants_results; });
    persist(Purpose::results, std::bind_front(&Agent::send_results, this));
  }
}

void Agent::start_job() {
  wait_until([this] { return orders_.granted == instance_; });
  change([this](Report& report) {
    write_hosts(orders_.addresses);
    report.stage = PodStage::running;
    tell_init(word_to_start);
    if (orders_.stop) tell_init(static_cast<char>(first_stop + static_cast<int>(*orders_.stop)));
  });
}

void Agent::await_end() {
  std::string status;
  for (std::int64_t said = 0; receive_exactly(init_.get(), &said, sizeof said);) {
    if (said == status_is_written) status = read_file_at(control_.get(), "status", small_file_bytes_max).value_or("");
    if (said != status_is_written) change([&](Report& report) { report.started_ms = said; });
  }
  change([&](Report& report) {
    report.stage = PodStage::ended;
    report.status = std::move(status);
  });
}

// Kubernetes kills the agent at the end of the pod's grace. Until then the results can come home.
void Agent::await_termination() {
  const auto term = only_term();
  for (int signal = 0; ::sigwait(&term, &signal) != 0;) continue;
  change([this](Report& report) {
    if (report.stage < PodStage::running) ::_exit(0);
    tell_init(word_to_terminate);
    report.is_terminating = true;
  });
}

void Agent::tell_init(char word) const {
  ::send(init_.get(), &word, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void Agent::keep_in_touch() {
  auto heard_us = boottime_us();
  for (auto pause = 50ms;; pause_before_dialling(pause)) {
    if (auto channel = dial(Purpose::control)) {
      exchange(*channel);
      heard_us = boottime_us();
    }
    const std::lock_guard lock(mutex_);
    if (report_.stage < PodStage::running && boottime_us() - heard_us > unclaimed_alone_max_us) ::_exit(1);
  }
}

void Agent::exchange(Channel& channel) {
  for (std::int64_t heard_us = boottime_us(), report_at = 0; boottime_us() - heard_us < daemon_silence_max_us;) {
    if (eventfd_t count = 0; ::eventfd_read(report_changed_.get(), &count) == 0 || boottime_us() >= report_at) {
      std::unique_lock lock(mutex_);
      report_.steps = steps_in_text(read_file_at(control_.get(), "steps", Channel::piece_bytes).value_or(""));
      report_.use = read_file_at(control_.get(), use_file, small_file_bytes_max).value_or("");
      const auto report = report_.to_text(boottime_us());
      lock.unlock();
      if (!channel.send(report)) return;
      report_at = boottime_us() + report_every_us;
    }
    pollfd waits[] = {{channel.socket(), POLLIN}, {report_changed_.get(), POLLIN}};
    ::poll(waits, 2, static_cast<int>(std::max<std::int64_t>(0, report_at - boottime_us()) / 1'000) + 1);
    if (waits[0].revents == 0) continue;
    const auto orders = channel.receive_fields();
    if (!orders) return;
    obey(Orders::from(*orders));
    heard_us = boottime_us();
  }
}

// The lease's end varies a little from one order to the next. The daemon may rely on any of them, so the latest wins.
void Agent::obey(const Orders& orders) {
  if (orders.dismissed) ::_exit(0);
  const std::lock_guard lock(mutex_);
  const auto before = std::exchange(orders_, orders);
  orders_.lease_until_us = std::max(before.lease_until_us, orders.lease_until_us);
  if (orders_.lease_until_us != before.lease_until_us)
    write_lease(control_.get(), {.until_us = orders_.lease_until_us, .boot = read_boot_id()});
  if (orders.signals != before.signals) write_file_at(control_.get(), "signals", orders.signals, 0600);
  if (orders.notice != before.notice) write_file_at(control_.get(), notice_file, orders.notice, 0600);
  changed_.notify_all();
  for (const auto& exec : orders.execs) {
    if (std::count(before.execs.begin(), before.execs.end(), exec) == 0)
      std::thread(named_thread("exec stream", [this] { carry_to_exec(); })).detach();
  }
  if (report_.stage != PodStage::running) return;
  if (orders.signals != before.signals || orders.notice != before.notice) tell_init(word_of_signals);
  if (orders.stop && !before.stop) tell_init(static_cast<char>(first_stop + static_cast<int>(*orders.stop)));
}

void Agent::carry_to_exec() const {
  auto channel = dial(Purpose::exec);
  if (channel) carry_stream(unix_socket_at(std::string(in_pod::control) + "/" + exec_file, ::connect).get(), *channel);
}

// Reads the address at each dial, because a daemon that has moved writes its new address into the pod's annotation.
std::optional<Channel> Agent::dial(Purpose purpose) const {
  std::string address;
  std::ifstream(in_pod::daemon_address) >> address;
  auto channel = Channel::dial(address, name_, secret_);
  if (!channel || !channel->send(Hello{purpose, instance_}.to_text())) return std::nullopt;
  return channel;
}

void Agent::persist(Purpose purpose, const std::function<bool(Channel&)>& work) const {
  for (auto pause = 50ms;; pause_before_dialling(pause)) {
    auto channel = dial(purpose);
    if (!channel) continue;
    set_socket_timeout(channel->socket(), 120);  // the other side may wait for its disk
    if (work(*channel)) return;
  }
}

void Agent::change(const std::function<void(Report&)>& edit) {
  const std::lock_guard lock(mutex_);
  edit(report_);
  changed_.notify_all();
  ::eventfd_write(report_changed_.get(), 1);
}

void Agent::wait_until(const std::function<bool()>& is_so) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, is_so);
}

bool Agent::has_ended_within(std::chrono::milliseconds time) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, time, [this] { return report_.stage == PodStage::ended; });
}

int run_agent() {
  Agent().run();
}

}  // namespace hansa::kubernetes
