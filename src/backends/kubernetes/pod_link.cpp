#include "src/backends/kubernetes/pod_link.hpp"

#include <fcntl.h>
#include <poll.h>

#include <thread>

#include "hansa/types/sessions/workspace.hpp"
#include "messages/pod_jobs.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/files/beneath.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/shim/run_socket.hpp"

namespace hansa::kubernetes {

PodLink::PodLink(Place place, Listener listener) : place_(std::move(place)), listener_(std::move(listener)) {
  promise_lease();  // an earlier daemon may have given this lease to the pod
}

std::optional<std::int64_t> PodLink::promise_lease() {
  const auto lease = read_lease(open_folder(folder("control")).get(), read_boot_id());
  const std::lock_guard lock(mutex_);
  longest_lease_us_ = std::max(longest_lease_us_, lease);
  return lease;
}

std::optional<std::int64_t> PodLink::longest_lease_us() const {
  const std::lock_guard lock(mutex_);
  return longest_lease_us_;
}

void PodLink::give(Orders orders) {
  const std::lock_guard lock(mutex_);
  if (orders.to_text() != orders_.to_text()) wake();
  orders_ = std::move(orders);
}

Orders PodLink::orders() const {
  const std::lock_guard lock(mutex_);
  return orders_;
}

void PodLink::close() {
  give({.dismissed = true});
  const std::scoped_lock writers_are_gone(writes_logs_, writes_files_);
}

// Until the start is granted, any agent with the pod's secret may fetch inputs. Then only the granted agent is served.
void PodLink::serve(Channel& channel, const Hello& hello) {
  if (hello.purpose == Purpose::control) return exchange(channel, hello.instance);
  std::unique_lock<std::mutex> writes;
  if (hello.purpose == Purpose::logs) writes = std::unique_lock(writes_logs_);
  if (hello.purpose == Purpose::checkpoint || hello.purpose == Purpose::unchanged ||
      hello.purpose == Purpose::results || hello.purpose == Purpose::workspace)
    writes = std::unique_lock(writes_files_);
  const auto given = orders();
  if (given.dismissed || given.granted != (hello.purpose == Purpose::inputs ? "" : hello.instance)) return;
  set_socket_timeout(channel.socket(), 120);
  if (hello.purpose == Purpose::inputs) send_inputs(channel);
  if (hello.purpose == Purpose::logs) take_logs(channel);
  if (hello.purpose == Purpose::checkpoint) take_checkpoint(channel);
  if (hello.purpose == Purpose::workspace && is_first() && !given.wants_results) take_workspace(channel);
  if (hello.purpose == Purpose::unchanged) take_confirmation(channel);
  if (hello.purpose == Purpose::results && given.wants_results) listener_.on_results(take_results(channel));
  if (hello.purpose == Purpose::call) take_call(channel);
  if (hello.purpose == Purpose::exec) take_exec(channel);
}

void PodLink::exchange(Channel& channel, const std::string& instance) {
  constexpr int silence_max_ms = 10'000;
  std::optional<std::int64_t> pod_clock_us;
  pollfd waits[] = {{channel.socket(), POLLIN}, {wake_.get(), POLLIN}};
  while (::poll(waits, 2, silence_max_ms) > 0) {
    eventfd_t count = 0;
    ::eventfd_read(wake_.get(), &count);
    if (waits[0].revents != 0) {
      const auto report = channel.receive_fields();
      if (!report) return;
      pod_clock_us = std::clamp<std::int64_t>(Report::clock_in(*report), 0, INT64_MAX / 4);
      const auto told = Report::from(*report);
      listener_.on_report(instance, told);
      if (orders().granted == instance) hear(told);
    }
    if (!pod_clock_us) continue;
    const auto given = orders_for(instance, *pod_clock_us);
    if (!channel.send(given.to_text()) || given.dismissed) return;
  }
}

void PodLink::hear(const Report& report) {
  if (place_.shards) place_.shards->note_idle(place_.index, report.is_idle);
  const std::lock_guard lock(mutex_);
  report_ = report;
  reported_us_ = boottime_us();
  reported_.notify_all();
}

// Converts the lease's end to the pod's clock. `pod_clock_us` is slightly old, which can only shorten the lease.
Orders PodLink::orders_for(const std::string& instance, std::int64_t pod_clock_us) {
  auto given = orders();
  if (!given.granted.empty() && given.granted != instance) return {.dismissed = true};
  const Fd control = open_folder(folder("control"));
  if (const auto lease = promise_lease()) {
    const auto left_us = std::min(*lease - boottime_us(), INT64_MAX / 4);
    given.lease_until_us = std::max<std::int64_t>(1, pod_clock_us + left_us);
  }
  if (is_first()) given.signals = read_file_at(control.get(), "signals", Channel::piece_bytes).value_or("");
  given.notice = read_file_at(control.get(), notice_file).value_or("");
  if (place_.shards) given.checkpoint_round = place_.shards->round_due(boottime_us());
  given.execs = waiting_execs();
  const std::lock_guard lock(mutex_);
  given.workspace_round = workspace_round_;
  return given;
}

void PodLink::send_inputs(Channel& channel) const {
  serve_files(channel, [this](const std::string& root) {
    if (root == "control") return ServedFolder{folder("control"), std::vector<std::string>{user_spec_file, "script"}};
    if (root == "work") return ServedFolder{folder("work")};
    const auto number = std::strtoul(root.c_str(), nullptr, 10);
    return ServedFolder{number < place_.volumes.size() ? place_.volumes[number] : ""};
  });
}

// Only the first pod's output is kept. The output of the other pods' tasks reaches it through srun.
void PodLink::take_logs(Channel& channel) const {
  const Fd control = open_folder(folder("control"));
  const auto open_log = [&](const char* name, int flags) {
    return Fd(::openat(control.get(), name, O_WRONLY | O_APPEND | O_CLOEXEC | flags, 0600));
  };
  FieldText sizes;
  for (const char* name : {"stdout", "stderr"})
    sizes.add(name, std::max<off_t>(0, ::lseek(open_log(name, 0).get(), 0, SEEK_END)));
  if (!channel.send(sizes.text())) return;
  set_socket_timeout(channel.socket(), 0);
  auto frame = channel.receive();
  for (; frame && !frame->empty(); frame = channel.receive()) {
    if (!is_first()) continue;
    const Fd log = open_log(frame->front() == 1 ? "stdout" : "stderr", O_CREAT);
    if (!has_room(log.get(), place_.free_bytes_min) || !write_all(log.get(), frame->substr(1))) return;
  }
  if (frame) channel.send({});
}

// Staging takes a checkpoint folder that has stopped changing for a complete state. So a new state arrives in another
// folder, and the two are then swapped. The older state stays as the base for the next transfer.
void PodLink::take_checkpoint(Channel& channel) const {
  if (place_.shards) {
    if (place_.shards->take(place_.index, channel, place_.free_bytes_min)) channel.send({});
    return;
  }
  const auto arriving = folder("tmp/checkpoint");
  if (!is_first() || place_.checkpoint.empty() ||
      !pull_folder(channel, "checkpoint", arriving, {.free_bytes_min = place_.free_bytes_min}) ||
      !end_pulling(channel) || !channel.receive())
    return;
  exchange_checkpoint(place_.run_folder, place_.checkpoint, arriving);
  channel.send({});
}

// If the job is ending, its pod sends the workspace with the results instead. The wait then ends when it is dismissed.
Status PodLink::fetch_workspace(std::chrono::milliseconds patience, const std::atomic<bool>& cancelled) {
  std::unique_lock lock(mutex_);
  const auto round = workspace_round_ = std::max(boottime_us(), workspace_round_ + 1);
  wake();
  while (!orders_.granted.empty() && report_.workspace_round) {
    const bool is_answered = report_.workspace_round == round;
    if (is_answered && !report_.is_workspace_unsent) break;
    if (is_answered || cancelled || Duration(boottime_us() - std::max(round, reported_us_)) > patience)
      return unreachable(ReasonCode::pod_workspace_not_fetched);
    reported_.wait_for(lock, std::chrono::milliseconds(100));
  }
  return success();
}

// Updates the daemon's copy of the workspace, unless the job's inputs have put a symbolic link in its place.
void PodLink::take_workspace(Channel& channel) const {
  const auto work = folder("work");
  if (staging::open_beneath(open_folder(work).get(), workspace_files, O_PATH | O_DIRECTORY).valid() &&
      pull_folder(channel, "workspace", work + "/" + workspace_files, {.free_bytes_min = place_.free_bytes_min}))
    end_pulling(channel);
}

// Receives a pod's confirmation that its checkpoint shard is unchanged. It gets no reply if joining the shards fails.
void PodLink::take_confirmation(Channel& channel) const {
  const auto answer = channel.receive_fields();
  if (answer && place_.shards && place_.shards->confirm(place_.index, answer->number("round"))) channel.send({});
}

// An agent sends its last checkpoint before its results. So once results arrive, the pod's shard can't change any more.
Status PodLink::take_results(Channel& channel) const {
  PullOptions options{.only_newer = !is_first(), .is_synced = true, .free_bytes_min = place_.free_bytes_min};
  auto pulled = place_.shards ? place_.shards->confirm(place_.index, last_round) : success();
  if (place_.shards) options.kept_folder = plain_checkpoint_path(place_.checkpoint);
  if (pulled) pulled = pull_folder(channel, "work", folder("work"), options);
  options.kept_folder.clear();
  if (pulled && is_first()) pulled = pull_folder(channel, "home", folder("tmp/home"), options);
  if (pulled) end_pulling(channel);
  return pulled;
}

void PodLink::ask_for_exec(Fd stream) {
  const std::lock_guard lock(mutex_);
  execs_.emplace_back(random_name(), std::move(stream));
  wake();
}

std::vector<std::string> PodLink::waiting_execs() {
  const std::lock_guard lock(mutex_);
  std::erase_if(execs_, [](const auto& exec) {
    pollfd hangup{exec.second.get(), 0};
    return ::poll(&hangup, 1, 0) > 0;
  });
  std::vector<std::string> names;
  names.reserve(execs_.size());
  for (const auto& exec : execs_) names.push_back(exec.first);
  return names;
}

void PodLink::take_exec(Channel& channel) {
  std::unique_lock lock(mutex_);
  if (execs_.empty()) return;
  const Fd stream = std::move(execs_.front().second);
  execs_.erase(execs_.begin());
  lock.unlock();
  carry_stream(stream.get(), channel);
}

// A job's first call could overtake the report of its start, and squeue would then tell the job that it does not run.
void PodLink::await_start() {
  std::unique_lock lock(mutex_);
  reported_.wait_for(lock, std::chrono::seconds(5), [this] { return report_.started_ms > 0; });
}

void PodLink::take_call(Channel& channel) {
  await_start();
  const auto spec = RunSpec::from_text(read_file_at(open_folder(folder("control")).get(), "spec").value_or(""));
  int ends[2];
  if (!spec || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return;
  const Fd near(ends[0]), far(ends[1]);
  if (!channel.send({})) return;
  const std::jthread relay([&] {
    name_this_thread("pod relay");
    pass_calls_on(far.get(), *spec);
    ::shutdown(far.get(), SHUT_RDWR);
  });
  tunnel(near.get(), channel);
}

}  // namespace hansa::kubernetes
