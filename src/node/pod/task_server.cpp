// Serves srun's steps in a pod that does not run the script. A child process serves each connection.
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstring>
#include <fstream>

#include "src/base/os/words.hpp"
#include "src/files/files.hpp"
#include "src/node/pod/container_variables.hpp"
#include "src/node/pod/pod_programs.hpp"
#include "src/node/pod/task_link.hpp"
#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

// A file "lent-TIME-…" in the control folder says that a step got the job's folder at TIME and has not returned it.
constexpr std::string_view lent_mark = "lent-";

void borrow_folder(Channel& channel) {
  if (!pull_folder(channel, "work", in_pod::work, {.only_newer = true}) || !end_pulling(channel)) return;
  const auto since = file_clock_now();
  const auto mark = in_pod::control + ("/" + std::string(lent_mark)) + std::to_string(since) + "-" + random_name();
  std::ofstream(mark).flush();
  const auto changes = [&](const std::string&) { return ServedFolder{.path = in_pod::work, .changed_since = since}; };
  if (channel.send({}) && serve_files(channel, changes)) ::unlink(mark.c_str());
}

struct Pipe {
  Fd reading, writing;

  Pipe() {
    int ends[2] = {-1, -1};
    if (::pipe2(ends, O_CLOEXEC) != 0) ::_exit(1);
    reading = Fd(ends[0]);
    writing = Fd(ends[1]);
  }
};

[[noreturn]] void become_remote_task(const FieldText& task) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  release_signals();
  ::umask(static_cast<mode_t>(task.number("umask")));
  if (const std::string folder(task.find("folder")); ::chdir(folder.c_str()) != 0)
    std::fprintf(stderr, "srun: can't enter %s: the task starts in the job's own folder\n", folder.c_str());
  auto variables = task.all("variable");
  std::erase_if(variables,
                [](const auto& each) { return is_of_this_pod(each) || each.starts_with("SLURM_TASK_PID="); });
  variables.push_back("SLURM_TASK_PID=" + std::to_string(::getpid()));
  for (char** own = ::environ; *own != nullptr; ++own) {
    if (is_of_this_pod(*own)) variables.emplace_back(*own);
  }
  const auto words = task.all("word");
  auto environment = c_strings(variables);
  ::environ = environment.data();
  ::execvp(words.at(0).c_str(), c_strings(words).data());
  if (errno == ENOENT) ::execv(words[0].c_str(), c_strings(words).data());  // srun looks in the folder too
  const int error = errno;
  std::fprintf(stderr, "srun: error: execve(): %s: %s\n", words[0].c_str(), std::strerror(error));
  ::_exit(error);
}

class RemoteTask {
 public:
  RemoteTask(Channel& channel, const Fd& signals) : channel_(channel), signals_(signals) {}

  // The task dies with this process.
  void run() {
    std::string description;
    auto frame = channel_.receive();
    for (; frame && !frame->empty(); frame = channel_.receive()) description += *frame;
    if (!frame || !start(FieldText::parse(description).value_or(FieldText()))) return;
    int how = 0;
    while (::waitpid(task_, &how, WNOHANG) == 0) {
      if (!pass_some()) return;
    }
    while (pass_output(output_.reading, task_output) || pass_output(error_.reading, task_error)) continue;
    channel_.send(std::string{task_exit, static_cast<char>(WIFEXITED(how) ? WEXITSTATUS(how) : 1),
                              static_cast<char>(WIFSIGNALED(how) ? WTERMSIG(how) : 0)});
    ::shutdown(channel_.socket(), SHUT_WR);
    while (channel_.receive()) continue;  // closing with unread input would reset the connection and drop output
  }

 private:
  bool start(const FieldText& task) {
    task_ = ::fork();
    if (task_ == 0) {
      ::dup2(input_.reading.get(), 0);
      ::dup2(output_.writing.get(), 1);
      ::dup2(error_.writing.get(), 2);
      become_remote_task(task);
    }
    for (auto* end : {&input_.reading, &output_.writing, &error_.writing}) end->reset();
    for (const auto* end : {&input_.writing, &output_.reading, &error_.reading})
      ::fcntl(end->get(), F_SETFL, O_NONBLOCK);
    return task_ > 0;
  }

  bool pass_some() {
    pollfd waits[] = {{channel_.socket(), POLLIN},
                      {waiting_input_.empty() ? -1 : input_.writing.get(), POLLOUT},
                      {output_.reading.get(), POLLIN},
                      {error_.reading.get(), POLLIN},
                      {signals_.get(), POLLIN}};
    ::poll(waits, std::size(waits), -1);
    for (signalfd_siginfo signal{}; ::read(signals_.get(), &signal, sizeof signal) > 0;) continue;
    if (waits[1].revents != 0) pass_input();
    if (waits[2].revents != 0) pass_output(output_.reading, task_output);
    if (waits[3].revents != 0) pass_output(error_.reading, task_error);
    return waits[0].revents == 0 || take_frame();
  }

  bool take_frame() {
    const auto frame = channel_.receive();
    if (!frame || frame->empty()) return false;
    if (frame->front() == task_signal) ::kill(task_, frame->back());
    if (frame->front() == task_input) waiting_input_ = frame->substr(1);
    if (frame->front() == task_input && waiting_input_.empty()) input_.writing.reset();
    return true;
  }

  void pass_input() {
    const auto count = ::write(input_.writing.get(), waiting_input_.data(), waiting_input_.size());
    if (count < 0 && errno != EAGAIN) input_.writing.reset();
    if (count > 0 && waiting_input_.erase(0, count).empty()) channel_.send(std::string{input_taken});
  }

  bool pass_output(Fd& pipe, char stream) {
    char piece[65'536];
    piece[0] = stream;
    const auto count = ::read(pipe.get(), piece + 1, sizeof piece - 1);
    if (count == 0) pipe.reset();
    return count > 0 && channel_.send({piece, static_cast<std::size_t>(count) + 1});
  }

  Channel& channel_;
  const Fd& signals_;
  Pipe input_, output_, error_;
  std::string waiting_input_;
  pid_t task_ = -1;
};

void serve_step_connection(Fd socket, const Fd& signals) {
  char kind = 0;
  set_socket_timeout(socket.get(), 20);
  if (!receive_exactly(socket.get(), &kind, 1) || kind != opens_channel) return;
  auto channel = Channel::answer(std::move(socket), [](const std::string&) { return secret_of_run(); });
  if (!channel) return;
  set_socket_timeout(channel->socket(), 0);
  if (channel->name() == for_folder) return borrow_folder(*channel);
  RemoteTask(*channel, signals).run();
}

Fd listen_for_steps() {
  const auto on = [](const char* host) {
    return listen_tcp(parse_tcp_address(std::string(host) + ":" + port_of_steps()).value_or(TcpAddress()));
  };
  Fd both = on("[::]");
  return both.valid() ? std::move(both) : on("0.0.0.0");
}

}  // namespace

// After SIGTERM the server waits for its tasks, which have got the signal too.
int serve_tasks() {
  const Fd signals = catch_all_signals();
  const Fd listener = listen_for_steps();
  if (!listener.valid()) return 1;
  pollfd waits[] = {{listener.get(), POLLIN}, {signals.get(), POLLIN}};
  for (bool is_ending = false; !is_ending && ::poll(waits, 2, -1) > 0;) {
    for (signalfd_siginfo signal{}; ::read(signals.get(), &signal, sizeof signal) > 0;)
      is_ending = is_ending || signal.ssi_signo == SIGTERM;
    while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;
    Fd socket(waits[0].revents != 0 ? ::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC) : -1);
    if (!socket.valid() || ::fork() != 0) continue;
    serve_step_connection(std::move(socket), signals);
    ::_exit(0);
  }
  while (::wait(nullptr) > 0) continue;
  return 0;
}

std::int64_t unfetched_since() {
  std::int64_t since = INT64_MAX;
  for (const auto& name : staging::names_in(open_folder(in_pod::control).get())) {
    if (name.starts_with(lent_mark))
      since = std::min<std::int64_t>(since, std::strtoll(name.c_str() + lent_mark.size(), nullptr, 10));
  }
  return since;
}

}  // namespace hansa::kubernetes
