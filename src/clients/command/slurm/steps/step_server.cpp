// Both sides of a step that is started from outside its allocation. The client sends five descriptors: its three
// streams, a file with its folder and command line, and one with its environment. Then each byte that it sends is a
// signal, and the one byte that it gets is the exit code.
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <termios.h>

#include <nlohmann/json.hpp>

#include "src/base/os/find_program.hpp"
#include "src/base/os/nameless_file.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/slurm/steps/steps.hpp"
#include "src/clients/command/slurm/steps/task_group.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

bool send_words(int socket, const std::vector<std::string>& words) {
  const Fd file = make_nameless_file();
  for (const auto& word : words) write_all(file.get(), {word.c_str(), word.size() + 1});
  return send_descriptor(socket, file.get());
}

std::vector<std::string> receive_words(int socket) {
  constexpr std::size_t bytes_max = 4u << 20;
  std::string bytes;
  staging::read_at(receive_descriptor(socket).get(), 0, bytes_max, bytes);
  std::istringstream text(bytes);
  std::vector<std::string> words;
  for (std::string word; std::getline(text, word, '\0');) words.push_back(word);
  return words;
}

// A pseudo-terminal for the step. While it exists, the user's terminal is in raw mode and passes every key on.
class StepTerminal {
 public:
  StepTerminal() : master_(::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC)) {
    ::unlockpt(master_.get());
    ::tcgetattr(0, &before_);
    ::tcsetattr(master_.get(), TCSANOW, &before_);
    auto raw = before_;
    ::cfmakeraw(&raw);
    ::tcsetattr(0, TCSANOW, &raw);
    resize();
  }
  ~StepTerminal() { ::tcsetattr(0, TCSADRAIN, &before_); }

  int master() const { return master_.get(); }
  Fd other_end() const {
    constexpr int flags = O_RDWR | O_NOCTTY | O_CLOEXEC;
    Fd end(::ioctl(master(), TIOCGPTPEER, flags));  // since Linux 4.13
    if (char path[64]; !end.valid() && ::ptsname_r(master(), path, sizeof path) == 0) end = Fd(::open(path, flags));
    return end;
  }
  void resize() const {
    if (winsize size{}; ::ioctl(0, TIOCGWINSZ, &size) == 0) ::ioctl(master(), TIOCSWINSZ, &size);
  }

 private:
  Fd master_;
  termios before_{};
};

// Returns false if nothing was copied. At the end of the source it sets `from.fd` to -1, so that poll() skips it.
bool pass_bytes(pollfd& from, int to) {
  if (from.revents == 0) return false;
  char piece[1024];
  const auto count = ::read(from.fd, piece, sizeof piece);
  if (count <= 0) from.fd = -1;
  return count > 0 && write_all(to, {piece, static_cast<std::size_t>(count)});
}

Outcome follow_step(int connection, const StepTerminal* terminal) {
  const Fd signals = catch_signals();
  const int master = terminal != nullptr ? terminal->master() : -1;
  pollfd waits[] = {
      {connection, POLLIN}, {signals.get(), POLLIN}, {master, POLLIN}, {terminal != nullptr ? 0 : -1, POLLIN}};
  while (true) {
    ::poll(waits, 4, -1);
    pass_bytes(waits[3], master);
    if (!pass_bytes(waits[2], 1) && waits[0].revents != 0) break;
    for (signalfd_siginfo signal{}; ::read(signals.get(), &signal, sizeof signal) > 0;) {
      const auto number = static_cast<char>(signal.ssi_signo);
      if (number == SIGWINCH && terminal != nullptr) terminal->resize();
      ::send(connection, &number, 1, MSG_NOSIGNAL);
    }
  }
  unsigned char code = 0;
  return ::read(connection, &code, 1) == 1 ? Outcome(code) : refusal("the job has ended, and this step with it");
}

// Runs srun in the client's environment. The job's HANSA_… and device variables replace the client's.
[[noreturn]] void become_step(std::vector<std::string> words, const std::vector<std::string>& environment) {
  StepVariables variables;
  for (const auto& each : environment)
    variables.emplace(each.substr(0, each.find('=')), each.substr(each.find('=') + 1));
  variables.erase("HANSA_STEP_SOCKET");
  const bool is_in_image = !from_environment("HANSA_IMAGE").empty();  // the client lacks the image's variables
  for (const auto& [name, value] : current_variables()) {
    if (name.starts_with("HANSA_") || is_device_variable(name) || (is_in_image && !name.starts_with("SLURM_")))
      variables[name] = value;
  }
  ::setsid();
  ::ioctl(0, TIOCSCTTY, 0);
  if (::chdir(words[0].c_str()) != 0) complain("can't enter " + words[0] + ": the step starts in the job's own folder");
  words[0] = "hansa-srun";
  become_program(words, variables);
}

void serve_step(int connection) {
  for (const int stream : {0, 1, 2}) ::dup2(receive_descriptor(connection).get(), stream);
  const auto words = receive_words(connection);
  const auto environment = receive_words(connection);
  const Fd signals = catch_signals();
  ::signal(SIGCHLD, SIG_DFL);
  const pid_t step = words.empty() ? -1 : ::fork();
  if (step < 0) return;
  if (step == 0) become_step(words, environment);
  int status = 0;
  pollfd waits[] = {{connection, POLLIN}, {signals.get(), POLLIN}};
  while (::waitpid(step, &status, WNOHANG) == 0 && ::poll(waits, 2, -1) > 0) {
    char number = SIGKILL;
    if (waits[0].revents != 0 && ::read(connection, &number, 1) != 1) waits[0].fd = -1;
    if (waits[0].revents != 0) ::kill(step, number);
    for (signalfd_siginfo signal{}; ::read(signals.get(), &signal, sizeof signal) > 0;)
      ::kill(step, static_cast<int>(signal.ssi_signo));
  }
  write_all(connection, std::string(1, static_cast<char>(shell_code(status))));
}

// Returns -1, which is no user's id, if the socket is not connected.
uid_t peer_uid(int connection) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 ? peer.uid : static_cast<uid_t>(-1);
}

// The uid that clients see. It differs from geteuid() in a job that is root inside its image.
std::string uid_outside() {
  const auto told = from_environment("HANSA_STEP_OUTER_UID");
  return told.empty() ? std::to_string(::geteuid()) : told;
}

// Prints the allocation's variables as one line of JSON, which salloc reads from the job's log.
void print_allocation() {
  auto variables = current_variables();
  variables["HANSA_STEP_UID"] = uid_outside();
  std::erase_if(variables, [](const auto& each) {
    return !each.first.starts_with("SLURM_") && !each.first.starts_with("HANSA_SLURM_") &&
           each.first != "HANSA_STEP_UID" && each.first != "HANSA_STEPS" && each.first != "HANSA_IMAGE" &&
           each.first != "HANSA_MOUNTS";
  });
  write_all(1, "\n" + nlohmann::json(variables).dump() + "\n");
}

}  // namespace

Outcome run_remote_step(const Args& args, const std::string& socket, const std::string& server_uid) {
  const Fd connection = unix_socket_at(socket, ::connect);
  // Check who listens: once the job has ended, any user can bind the socket's name.
  if (std::to_string(peer_uid(connection.get())) != server_uid)
    return refusal("the allocation of job " + from_environment("SLURM_JOB_ID") + " has ended");
  std::unique_ptr<StepTerminal> terminal;
  if (args.has("pty") && ::isatty(0) != 0) terminal = std::make_unique<StepTerminal>();
  for (const int stream : {0, 1, 2}) send_descriptor(connection.get(), terminal ? terminal->other_end().get() : stream);
  auto words = as_words(args);
  std::error_code ignored;
  words.insert(words.begin(), std::filesystem::current_path(ignored));
  send_words(connection.get(), words);
  send_words(connection.get(), as_environment(current_variables()));
  return follow_step(connection.get(), terminal.get());
}

Outcome serve_image_steps() {
  ::signal(SIGCHLD, SIG_IGN);
  while (true) {
    const Fd connection(::accept4(0, nullptr, nullptr, SOCK_CLOEXEC));
    if (!connection.valid() && errno != EINTR && errno != ECONNABORTED) return internal_error(std::strerror(errno));
    if (peer_uid(connection.get()) != ::geteuid() || ::fork() != 0) continue;
    serve_step(connection.get());
    ::_exit(0);
  }
}

Outcome serve_steps(const std::string& socket, uid_t owner) {
  const Fd listener = unix_socket_at(socket, ::bind);
  if (::listen(listener.get(), SOMAXCONN) != 0)
    return internal_error(std::string("can't listen for steps: ") + std::strerror(errno));
  print_allocation();
  if (std::to_string(owner) == uid_outside()) owner = ::geteuid();
  ::signal(SIGCHLD, SIG_IGN);
  // Under Slurm, wait without a limit: salloc may run on another machine, and then cancels the job without connecting.
  const int patience_ms = from_environment("HANSA_SLURM_JOB_ID").empty() ? 60'000 : -1;
  for (Fd first;;) {
    pollfd waits[] = {{listener.get(), POLLIN}, {first.get(), POLLIN}};
    if (::poll(waits, 2, first.valid() ? -1 : patience_ms) == 0) return refusal("nobody came for this allocation");
    if (unsigned char code = 0; waits[1].revents != 0) return ::read(first.get(), &code, 1) == 1 ? code : 1;
    Fd connection(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (peer_uid(connection.get()) != owner) continue;
    if (!first.valid()) {
      first = std::move(connection);
    } else if (::fork() == 0) {
      serve_step(connection.get());
      ::_exit(0);
    }
  }
}

}  // namespace hansa::client
