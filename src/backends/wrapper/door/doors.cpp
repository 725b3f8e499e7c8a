#include "src/backends/wrapper/door/doors.hpp"

#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>

#include "messages/streams.hpp"
#include "src/backends/shared/channel/channel.hpp"
#include "src/backends/wrapper/door/door_command.hpp"
#include "src/backends/wrapper/door/door_port.hpp"
#include "src/backends/wrapper/door/job_entry.hpp"
#include "src/os/unix_socket.hpp"

namespace hansa {
namespace {

// The child keeps nothing of the wrapper's but `connection`, as its standard streams.
pid_t fork_for_door(int connection) {
  const pid_t child = ::fork();
  if (child != 0) return child;
  ::prctl(PR_SET_NAME, "hansa-door");
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (const int stream : {0, 1, 2}) ::dup2(connection, stream);
  ::closefrom(3);
  return 0;
}

// Passes on the exit code of the last child, which for a door is that of its command.
[[noreturn]] void await_children() {
  ::closefrom(0);
  int how = 0;
  while (::wait(&how) > 0) continue;
  ::_exit(WIFEXITED(how) ? WEXITSTATUS(how) : 0);
}

// Only a new process enters a PID namespace, so the job sees none that still has the wrapper's rights.
[[noreturn]] void become_door(const RunSpec& spec, pid_t wrapper, pid_t leader) {
  DoorStream stream(0);
  const auto request = stream.read_request();
  if (!request) stream.fail(ReasonCode::stream_malformed);
  const JobPort port(spec, wrapper, request->port);
  auto variables = variables_of_job(spec, leader);
  if (const char* step = enter_job(spec, leader, request->for_sshd)) stream.fail_at(step);
  const pid_t door = ::fork();
  if (door < 0) stream.fail_at("fork");
  if (door == 0)
    request->port.empty() ? serve_command(stream, *request, std::move(variables))
                          : port.serve(stream, request->only_looks);
  await_children();
}

[[noreturn]] void carry_to_door(Channel& channel, const RunSpec& spec, pid_t wrapper, pid_t leader) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) ::_exit(1);
  if (fork_for_door(ends[1]) == 0) become_door(spec, wrapper, leader);
  ::close(ends[1]);
  carry_stream(ends[0], channel);
  await_children();
}

// After each stream it dials again, so that the next one finds a connection waiting.
[[noreturn]] void dial_daemon(const FieldText& call, const RunSpec& spec, pid_t wrapper, pid_t leader) {
  bool has_reached = false;
  for (const auto& address : call.all("address")) {
    while (auto channel = Channel::dial(address, spec.run, spec.secret)) {
      if (!channel->send({}) || !channel->receive()) break;
      has_reached = true;
      if (::fork() == 0) carry_to_door(*channel, spec, wrapper, leader);
      while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;
    }
    if (has_reached) break;
  }
  await_children();
}

}  // namespace

Doors::Doors(int control_folder, const RunSpec& spec, MemoryKills& kills)
    : control_(control_folder), spec_(spec), kills_(kills) {
  if (spec.pulse_us > 0) return;
  const auto mask = ::umask(077);
  listener_ = unix_socket_at("/proc/self/fd/" + std::to_string(control_) + "/" + door_file, ::bind);
  ::umask(mask);
  if (::listen(listener_.get(), SOMAXCONN) != 0 || ::fcntl(listener_.get(), F_SETFL, O_NONBLOCK) != 0)
    listener_.reset();
}

Doors::~Doors() {
  if (listener_.valid()) ::unlinkat(control_, door_file, 0);
}

// Returns false while the child runs.
bool Doors::reap(pid_t child) {
  siginfo_t end{};
  if (::waitid(P_PID, static_cast<id_t>(child), &end, WEXITED | WNOHANG | WNOWAIT) == 0 && end.si_pid == 0)
    return false;
  if (end.si_code == CLD_EXITED) {
    kills_.door_survived(child, end.si_status == 128 + SIGKILL);
  } else {
    kills_.door_killed(child);
  }
  ::waitpid(child, nullptr, WNOHANG);
  return true;
}

void Doors::job_ended() {
  for (const pid_t child : std::exchange(children_, {})) {
    if (!reap(child)) kills_.door_survived(child, false);
  }
}

int Doors::listener() {
  constexpr std::size_t doors_max = 256;
  std::erase_if(children_, [this](pid_t child) { return reap(child); });
  return children_.size() < doors_max ? listener_.get() : -1;
}

void Doors::accept(pid_t leader) {
  const Fd connection(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  const auto kills_before = kills_.count();
  const pid_t wrapper = ::getpid(), child = connection.valid() ? fork_for_door(connection.get()) : -1;
  if (child == 0) become_door(spec_, wrapper, leader);
  if (child < 0) return;
  children_.push_back(child);
  kills_.door_opened(child, kills_before);
}

void Doors::answer_call(pid_t leader) {
  if (spec_.pulse_us == 0) return;
  // Opened anew, so that NFS forgets that there was no such file.
  const Fd folder(::openat(control_, ".", O_RDONLY | O_CLOEXEC));
  const auto text = read_file_at(folder.get(), door_file, small_file_bytes_max);
  const auto call = text && *text != std::exchange(last_call_, *text) ? FieldText::parse(*text) : std::nullopt;
  if (!call) return;
  const Fd nothing(::open("/dev/null", O_RDWR | O_CLOEXEC));
  const pid_t wrapper = ::getpid(), child = fork_for_door(nothing.get());
  if (child == 0) dial_daemon(*call, spec_, wrapper, leader);
  if (child > 0) children_.push_back(child);
}

}  // namespace hansa
