// What the agent carries between its pod and the daemon: inputs, logs, checkpoints, results, and the job's calls.
#include <fcntl.h>
#include <poll.h>

#include <thread>

#include "hansa/types/sessions/workspace.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/files/files.hpp"
#include "src/files/home_caches.hpp"
#include "src/node/pod/agent.hpp"
#include "src/node/pod/claim_files.hpp"
#include "src/node/pod/pod_programs.hpp"
#include "src/node/pod/view_files.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/run/run_call.hpp"

namespace hansa::kubernetes {
namespace {

constexpr auto look_at_logs_every = std::chrono::milliseconds(100);
constexpr auto look_at_checkpoint_every = std::chrono::milliseconds(1'000);
constexpr auto look_for_logs_every = std::chrono::seconds(20);

// Sends what a log has gained since `offset`. Each frame begins with the stream's number: 1 for stdout, 2 for stderr.
bool send_log(Channel& channel, int control, char stream, std::int64_t& offset) {
  const Fd file(::openat(control, stream == 1 ? "stdout" : "stderr", O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  for (std::string piece; staging::read_at(file.get(), offset, Channel::piece_bytes, piece) && !piece.empty();) {
    if (!channel.send(stream + piece)) return false;
    offset += std::ssize(piece);
  }
  return true;
}

bool has_hung_up(const Channel& channel) {
  pollfd wait{channel.socket(), POLLIN};
  return ::poll(&wait, 1, 0) > 0;
}

}  // namespace

bool Agent::pull_inputs(Channel& channel) {
  if (!has_only_whole_volumes(in_pod::claim)) {
    change([](Report& report) { report.problem = in_pod::volume_is_missing; });
    return false;
  }
  const PullOptions adds{.only_newer = true};
  auto pulled = pull_folder(channel, "control", in_pod::control, adds);
  if (pulled) pulled = pull_folder(channel, "work", in_pod::work, adds);
  for (int i = 0; pulled && i < std::stoi(from_environment("HANSA_POD_VOLUMES")); ++i)
    pulled = pull_folder(channel, std::to_string(i), in_pod::volumes + ("/" + std::to_string(i)), adds);
  if (!pulled) {
    change([&](Report& report) { report.problem = "its files do not reach the pod: " + pulled.error().text; });
    return false;
  }
  spec_ = RunSpec::from_text(read_file_at(control_.get(), user_spec_file).value_or("")).value_or(RunSpec{});
  mount_points_.merge(make_mount_points(spec_));
  write_account_files(spec_);
  write_hosts({});
  if (const auto folder = from_environment("HANSA_POD_CHECKPOINT"); !folder.empty()) {
    checkpoint_ = in_pod::work + ("/" + folder);
    first_stamp_ = stamp_of_checkpoint();
  }
  laid_out_at_ = file_clock_now();
  return end_pulling(channel) && Fd(::creat(in_pod::files_are_there, 0600)).valid();
}

// Runs in a pod that only fills the volume claim. Pulling `control` first checks that the daemon still wants the pod.
bool Agent::pull_into_claim(Channel& channel) {
  auto filled = pull_folder(channel, "control", in_pod::control, {.only_newer = true});
  if (!filled) return false;
  filled =
      fill_claim(channel, in_pod::claim, from_environment("HANSA_POD_FILLS"), from_environment("HANSA_POD_REMOVES"));
  if (!filled && filled.error().kind == ErrorKind::unreachable) return false;
  change([&](Report& report) {
    report.stage = filled ? PodStage::ready : PodStage::preparing;
    report.problem = filled ? "" : filled.error().text;
    report.lacks_room = !filled && filled.error().kind == ErrorKind::overloaded;
  });
  return filled || filled.error().kind == ErrorKind::overloaded;
}

bool Agent::send_logs(Channel& channel) {
  const auto sizes = channel.receive_fields();
  if (!sizes) return false;
  std::int64_t output = sizes->number("stdout"), error = sizes->number("stderr");
  set_socket_timeout(channel.socket(), 0);
  for (bool has_ended = false; !has_ended;) {
    has_ended = has_ended_within(look_at_logs_every);
    if (has_hung_up(channel) || !send_log(channel, control_.get(), 1, output) ||
        !send_log(channel, control_.get(), 2, error))
      return false;
  }
  return channel.send({}) && channel.receive();
}

Agent::CheckpointStamp Agent::stamp_of_checkpoint() const {
  const auto is_log = std::bind_front(&staging::FileHistory::is_log, &checkpoint_history_);
  return {stamp_of_folder(checkpoint_, own_since()), stamp_of_folder(checkpoint_, own_since(), is_log)};
}

// It looks less often than the scans do, or a text file that takes some seconds to save would count as a log.
void Agent::look_for_logs(std::chrono::steady_clock::time_point now) {
  if (now < next_look_for_logs_) return;
  next_look_for_logs_ = now + look_for_logs_every;
  const Fd folder = open_folder(checkpoint_);
  checkpoint_history_.look(folder.get(), staging::list_facts(folder.get(), staging::walk_tree(folder.get(), {}, {})));
}

// It waits until look_for_logs() has had the looks that it needs to recognise a log.
void Agent::report_restless_file(std::chrono::steady_clock::duration unrest) {
  const auto file = unrest > 4 * look_for_logs_every ? checkpoint_history_.restless_file() : "";
  const std::lock_guard lock(mutex_);
  report_.restless_file = file;
}

// Sends the checkpoint folder whenever it has changed and then stayed equal for two scans, apart from log files.
void Agent::keep_checkpoints() {
  if (checkpoint_.empty()) return;
  auto seen = first_stamp_, sent = first_stamp_;
  auto rested_at = std::chrono::steady_clock::now();
  for (auto pause = look_at_checkpoint_every; !has_ended_within(pause);) {
    const auto begun = std::chrono::steady_clock::now();
    const bool is_idle = own_since() == INT64_MAX;
    std::unique_lock lock(mutex_);
    report_.is_idle = is_idle;
    const auto round = orders_.checkpoint_round;
    lock.unlock();
    look_for_logs(begun);
    const auto stamp = stamp_of_checkpoint();
    const auto before = std::exchange(seen, stamp);
    const bool is_new = stamp.with_logs == before.with_logs ? stamp.with_logs != sent.with_logs
                                                            : stamp.without_logs != sent.without_logs;
    auto channel = is_new && stamp.without_logs == before.without_logs ? dial(Purpose::checkpoint) : std::nullopt;
    if (round > 0 && !is_new) confirm_checkpoint(round);
    // After a failed transfer it is unknown which checkpoint the daemon has, so clear `sent` to send it again.
    if (channel) sent = send_checkpoint(*channel, stamp) ? stamp : CheckpointStamp();
    // A folder that changes during each transfer is as restless as one that changes between all scans.
    if (stamp.without_logs == sent.without_logs) rested_at = begun;
    report_restless_file(begun - rested_at);
    const auto took = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begun);
    pause = std::max(look_at_checkpoint_every, took);
  }
  persist(Purpose::checkpoint, [&](Channel& channel) {
    const auto stamp = stamp_of_checkpoint();
    return stamp.with_logs == sent.with_logs || send_checkpoint(channel, stamp);
  });
  confirm_checkpoint(last_round);
}

// Sends the workspace when it changes, in at most 5 % of the time unless asked. The last changes go with the results.
void Agent::mirror_workspace() {
  constexpr auto pause_min = std::chrono::milliseconds(2'000);
  const auto has_ended = [this] { return report_.stage == PodStage::ended; };
  std::string sent_stamp;
  for (auto pause = pause_min;;) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, pause, [&] { return has_ended() || orders_.workspace_round != report_.workspace_round; });
    if (has_ended()) return;
    const auto round = orders_.workspace_round;
    const bool is_asked = round != report_.workspace_round;
    lock.unlock();
    const auto begun = std::chrono::steady_clock::now();
    const bool is_sent = !is_first_ || !spec_.has_workspace() || send_workspace(sent_stamp);
    const auto took = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begun);
    pause = std::max(pause_min, 20 * took);
    if (!is_asked) continue;
    change([&](Report& report) {
      report.workspace_round = round;
      report.is_workspace_unsent = !is_sent;
    });
  }
}

bool Agent::send_workspace(std::string& sent_stamp) const {
  const auto home = in_pod::work + std::string("/") + workspace_files;
  const auto stamp = stamp_of_folder(home);
  if (auto channel = stamp != sent_stamp ? dial(Purpose::workspace) : std::nullopt) {
    set_socket_timeout(channel->socket(), 120);
    if (serve_files(*channel, [&](const std::string&) { return ServedFolder{home}; })) sent_stamp = stamp;
  }
  return stamp == sent_stamp;
}

void Agent::confirm_checkpoint(std::int64_t round) const {
  FieldText answer;
  answer.add("round", round);
  if (auto channel = dial(Purpose::unchanged); channel && channel->send(answer.text())) channel->receive();
}

std::int64_t Agent::own_since() const {
  return is_first_ ? 0 : unfetched_since();
}

bool Agent::send_checkpoint(Channel& channel, const CheckpointStamp& stamp) const {
  set_socket_timeout(channel.socket(), 120);
  return serve_files(channel,
                     [&](const std::string&) {
                       return ServedFolder{checkpoint_, {}, own_since()};
                     }) &&
         stamp_of_checkpoint().without_logs == stamp.without_logs && channel.send({}) && channel.receive();
}

bool Agent::send_results(Channel& channel) const {
  const Fd home = open_folder(in_pod::home);
  return serve_files(channel, [&](const std::string& root) {
    if (root == "home")
      return ServedFolder{.path = in_pod::home, .leaves_out = std::bind_front(staging::is_cache_in, home.get())};
    const auto is_mount_point = [this](const std::string& path, bool) {
      return mount_points_.contains(in_pod::work + ("/" + path));
    };
    return ServedFolder{in_pod::work, spec_.results, own_since(), laid_out_at_, is_mount_point};
  });
}

// Tunnels each connection to $HANSA_SOCKET to the daemon. It retries for `call_patience`, to outlast a restart.
void Agent::serve_calls(const Fd& listener) {
  while (true) {
    Fd accepted(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!accepted.valid()) {
      paused_for_descriptors(errno);
      continue;
    }
    std::thread([this, connection = std::move(accepted)] {
      name_this_thread("call");
      const auto until = std::chrono::steady_clock::now() + call_patience;
      pollfd closed{.fd = connection.get(), .events = 0};
      do {
        if (auto channel = dial(Purpose::call); channel && channel->receive())
          return tunnel(connection.get(), *channel);
      } while (std::chrono::steady_clock::now() < until && ::poll(&closed, 1, 500) == 0);
      write_all(connection.get(), failed_call("the daemon of this job's host does not answer"));
    }).detach();
  }
}

}  // namespace hansa::kubernetes
