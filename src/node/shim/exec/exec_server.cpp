#include "src/node/shim/exec/exec_server.hpp"

#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>

#include "messages/streams.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/node/channel/channel.hpp"
#include "src/node/shim/exec/exec_command.hpp"
#include "src/node/shim/exec/exec_port.hpp"
#include "src/node/shim/exec/job_entry.hpp"

namespace hansa {
namespace {

// The child keeps nothing of the wrapper's but `connection`, as its standard streams.
pid_t fork_for_exec(int connection) {
  const pid_t child = ::fork();
  if (child != 0) return child;
  ::prctl(PR_SET_NAME, exec_process_name);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (const int stream : {0, 1, 2}) ::dup2(connection, stream);
  ::closefrom(3);
  return 0;
}

// Waits for all children, and exits with the code of the last one. In an exec, that is the command's exit code.
[[noreturn]] void await_children() {
  ::closefrom(0);
  int how = 0;
  while (::wait(&how) > 0) continue;
  ::_exit(WIFEXITED(how) ? WEXITSTATUS(how) : 0);
}

[[noreturn]] void serve_port(ExecStream& stream, const JobPort& port, bool only_looks) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // set again: the kernel cleared it when enter_job() changed the user
  port.serve(stream, only_looks);
  ::_exit(0);
}

// The command runs in a further child. Only that child enters the job's PID namespace, after the rights are dropped.
[[noreturn]] void become_exec(const RunSpec& spec, pid_t wrapper, pid_t leader) {
  ExecStream stream(0);
  const auto request = stream.read_request();
  if (!request) stream.fail(ReasonCode::stream_malformed);
  if (!request->port.empty()) {
    const JobPort port(spec, wrapper, leader, request->port);
    if (const char* step = enter_job(spec, leader, EntryFor::port)) stream.fail_at(step);
    serve_port(stream, port, request->only_looks);
  }
  auto variables = variables_of_job(spec, leader);
  if (const char* step = enter_job(spec, leader, request->for_sshd ? EntryFor::sshd : EntryFor::command))
    stream.fail_at(step);
  const pid_t exec = ::fork();
  if (exec < 0) stream.fail_at("fork");
  if (exec == 0) {
    stream.begin_or_resume(*request, spec.tmp_folder);
    serve_command(stream, *request, std::move(variables));
  }
  await_children();
}

[[noreturn]] void carry_to_exec(Channel& channel, const RunSpec& spec, pid_t wrapper, pid_t leader) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) ::_exit(1);
  if (fork_for_exec(ends[1]) == 0) become_exec(spec, wrapper, leader);
  ::close(ends[1]);
  carry_stream(ends[0], channel);
  await_children();
}

// Connects to the daemon and waits for a stream. A child serves each stream, while this process dials again.
[[noreturn]] void dial_daemon(const FieldText& call, const RunSpec& spec, pid_t wrapper, pid_t leader) {
  bool has_reached = false;
  for (const auto& address : call.all("address")) {
    while (auto channel = Channel::dial(address, spec.run, spec.secret)) {
      if (!channel->send({}) || !channel->receive()) break;
      has_reached = true;
      if (::fork() == 0) carry_to_exec(*channel, spec, wrapper, leader);
      while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;
    }
    if (has_reached) break;
  }
  await_children();
}

}  // namespace

ExecServer::ExecServer(int control_folder, const RunSpec& spec, MemoryKills& kills)
    : control_(control_folder), spec_(spec), kills_(kills) {
  if (spec.pulse_us > 0) return;
  const auto mask = ::umask(077);
  listener_ = unix_socket_at("/proc/self/fd/" + std::to_string(control_) + "/" + exec_file, ::bind);
  ::umask(mask);
  if (::listen(listener_.get(), SOMAXCONN) != 0 || ::fcntl(listener_.get(), F_SETFL, O_NONBLOCK) != 0)
    listener_.reset();
}

ExecServer::~ExecServer() {
  if (listener_.valid()) ::unlinkat(control_, exec_file, 0);
}

bool ExecServer::reap(pid_t child) {
  siginfo_t end{};
  if (::waitid(P_PID, static_cast<id_t>(child), &end, WEXITED | WNOHANG | WNOWAIT) == 0 && end.si_pid == 0)
    return false;
  if (end.si_code == CLD_EXITED) {
    kills_.exec_survived(child, end.si_status == 128 + SIGKILL);
  } else {
    kills_.exec_killed(child);
  }
  ::waitpid(child, nullptr, WNOHANG);
  return true;
}

void ExecServer::job_ended() {
  for (const pid_t child : std::exchange(children_, {})) {
    if (!reap(child)) kills_.exec_survived(child, false);
  }
}

int ExecServer::listener() {
  constexpr std::size_t execs_max = 8'192;  // above all that a daemon lets in (stream_shares.hpp)
  std::erase_if(children_, [this](pid_t child) { return reap(child); });
  return children_.size() < execs_max ? listener_.get() : -1;
}

void ExecServer::accept(pid_t leader) {
  const Fd connection(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  const auto kills_before = kills_.count();
  const pid_t wrapper = ::getpid(), child = connection.valid() ? fork_for_exec(connection.get()) : -1;
  if (child == 0) become_exec(spec_, wrapper, leader);
  if (child < 0) return;
  children_.push_back(child);
  kills_.exec_opened(child, kills_before);
}

void ExecServer::answer_call(pid_t leader) {
  if (spec_.pulse_us == 0) return;
  // Opening the folder again makes NFS drop its cached answer that the file does not exist.
  const Fd folder(::openat(control_, ".", O_RDONLY | O_CLOEXEC));
  const auto text = read_file_at(folder.get(), exec_file, small_file_bytes_max);
  const auto call = text && *text != std::exchange(last_call_, *text) ? FieldText::parse(*text) : std::nullopt;
  if (!call) return;
  const Fd nothing(::open("/dev/null", O_RDWR | O_CLOEXEC));
  const pid_t wrapper = ::getpid(), child = fork_for_exec(nothing.get());
  if (child == 0) dial_daemon(*call, spec_, wrapper, leader);
  if (child > 0) children_.push_back(child);
}

}  // namespace hansa
