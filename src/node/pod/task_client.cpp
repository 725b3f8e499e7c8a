// srun's side of a step in another pod.
#include <poll.h>
#include <sys/stat.h>

#include <cstdio>
#include <fstream>
#include <thread>

#include "src/node/pod/pod_programs.hpp"
#include "src/node/pod/task_link.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

std::string address_of(const std::string& host) {
  std::ifstream hosts(in_pod::hosts);
  for (std::string line; std::getline(hosts, line);) {
    if (!line.ends_with(" " + host)) continue;
    const auto number = line.substr(0, line.find(' '));
    return (number.find(':') == number.npos ? number : "[" + number + "]") + ":" + port_of_steps();
  }
  return {};
}

// Retries for minutes: the other pod's job may start a moment later than this one, or much later after a setup step.
std::optional<Channel> dial_pod(const std::string& host, const char* purpose) {
  const auto until =
      std::chrono::steady_clock::now() + std::chrono::minutes(from_environment("HANSA_POD_SETUP").empty() ? 2 : 60);
  for (; std::chrono::steady_clock::now() < until; std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
    auto channel = Channel::dial(address_of(host), purpose, secret_of_run());
    if (!channel) continue;
    set_socket_timeout(channel->socket(), 0);
    return channel;
  }
  return std::nullopt;
}

int step_fails(const std::string& host, const std::string& why) {
  std::fprintf(stderr, "srun: error: %s: %s\n", host.c_str(), why.c_str());
  return 1;
}

constexpr const char* no_answer = "the pod does not answer: a network policy may keep the job's pods apart";

// Sends each argument and variable in a frame of its own, because together they could exceed the size limit of a frame.
bool describe_task(Channel& channel, const std::vector<std::string>& words) {
  const auto send = [&](const char* name, const std::string& value) {
    FieldText field;
    field.add(name, value);
    return channel.send(field.text());
  };
  std::error_code ignored;
  bool is_sent = send("folder", std::filesystem::current_path(ignored)) && send("umask", std::to_string(::umask(0)));
  for (const auto& word : words) is_sent = is_sent && send("word", word);
  for (char** variable = ::environ; *variable != nullptr; ++variable) is_sent = is_sent && send("variable", *variable);
  return is_sent && channel.send({});
}

int end_as(std::string_view how) {
  if (how.size() != 2) return 1;
  if (how[1] != 0) {
    ::signal(how[1], SIG_DFL);
    ::raise(how[1]);
    release_signals();
  }
  return static_cast<unsigned char>(how[0]);
}

}  // namespace

int run_task_in(const std::string& host, const std::vector<std::string>& words) {
  auto channel = dial_pod(host, for_task);
  if (!channel || !describe_task(*channel, words)) return step_fails(host, no_answer);
  const Fd signals = catch_all_signals();
  pollfd waits[] = {{channel->socket(), POLLIN}, {signals.get(), POLLIN}, {0, POLLIN}};
  for (std::string piece(65'536, task_input); ::poll(waits, 3, -1) > 0;) {
    for (signalfd_siginfo signal{}; ::read(signals.get(), &signal, sizeof signal) > 0;)
      channel->send(std::string{task_signal, static_cast<char>(signal.ssi_signo)});
    if (waits[2].revents != 0) {
      const auto count = std::max<ssize_t>(0, ::read(0, piece.data() + 1, piece.size() - 1));
      channel->send({piece.data(), static_cast<std::size_t>(count) + 1});
      waits[2].fd = -1;
    }
    if (waits[0].revents == 0) continue;
    const auto frame = channel->receive();
    if (!frame || frame->empty()) break;
    if (frame->front() == task_exit) return end_as(frame->substr(1));
    if (frame->front() == input_taken) waits[2].fd = 0;
    if (frame->front() == task_output) write_all(1, frame->substr(1));
    if (frame->front() == task_error) write_all(2, frame->substr(1));
  }
  return step_fails(host, "the connection to the pod broke");
}

int sync_folder_with(const std::string& host) {
  auto channel = dial_pod(host, for_folder);
  if (!channel) return step_fails(host, no_answer);
  const Fd ignored = catch_all_signals();  // survive signals: a cancelled step has results to fetch too
  if (!serve_files(*channel, [](const std::string&) { return ServedFolder{in_pod::work}; }) || !channel->receive())
    return step_fails(host, "the job's folder could not be copied there");
  write_all(1, ".");
  for (char byte = 0; ::read(0, &byte, 1) > 0;) continue;
  const auto pulled = pull_folder(*channel, "work", in_pod::work, {.only_newer = true});
  if (!pulled) return step_fails(host, "the step's files did not come back: " + pulled.error().text);
  end_pulling(*channel);
  write_all(1, ".");
  return 0;
}

}  // namespace hansa::kubernetes
