#include "src/node/shim/run_socket.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdio>

#include "src/base/os/unix_socket.hpp"
#include "src/node/run/process_origin.hpp"
#include "src/node/run/run_call.hpp"

namespace hansa {
namespace {

// The size of the first HTTP request in `bytes`, with headers and body; npos while its headers are incomplete.
std::size_t request_size(const std::string& bytes) {
  const auto end = bytes.find("\r\n\r\n");
  if (end == std::string::npos) return end;
  const auto head = bytes.substr(0, end);
  constexpr std::string_view name = "\r\ncontent-length:";
  const char* length = ::strcasestr(head.c_str(), name.data());
  return end + 4 +
         (length == nullptr ? 0
                            : std::min<std::size_t>(std::strtoul(length + name.size(), nullptr, 10), call_bytes_max));
}

bool asks_to_close(const std::string& request) {
  const auto head = request.substr(0, request.find("\r\n\r\n"));
  return ::strcasestr(head.c_str(), "\r\nconnection: close") != nullptr;
}

std::string await_response(int connection, int folder, const std::string& name) {
  const auto until = std::chrono::steady_clock::now() + call_patience;
  pollfd closed{.fd = connection, .events = 0};
  for (int pause_ms = 1; std::chrono::steady_clock::now() < until && ::poll(&closed, 1, pause_ms) == 0;
       pause_ms = std::min(100, pause_ms + 2)) {
    const auto file = FieldText::parse(read_file_at(folder, name.c_str()).value_or(""));
    if (file && !file->find("response").empty()) return std::string(file->find("response"));
  }
  return failed_call("the daemon of this job's host does not answer");
}

std::string pass_on(int connection, const RunSpec& spec, std::string_view request) {
  const Fd folder(::open(spec.calls_folder.c_str(), O_PATH | O_DIRECTORY));
  const auto name = random_name() + ".call";
  FieldText call;
  call.add("run", spec.run);
  call.add("secret", spec.secret);
  call.add("request", request);
  if (!write_file_at(folder.get(), name.c_str(), call.text(), 0600))
    return failed_call(std::string("the request can't be passed on: ") + std::strerror(errno));
  auto response = await_response(connection, folder.get(), name);
  ::unlinkat(folder.get(), name.c_str(), 0);
  return response;
}

// A process of the run descends from the wrapper, unless Slurm started it as a step of the same Slurm job.
bool is_from_this_run(int connection) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return false;
  const auto ancestors = ancestors_of(peer.pid);
  if (!ancestors) return false;
  if (std::find(ancestors->begin(), ancestors->end(), ::getppid()) != ancestors->end()) return true;
  const char* job = std::getenv("SLURM_JOB_ID");
  return job != nullptr && std::to_string(slurm_job_of(peer.pid, *ancestors)) == job;
}

// Waits up to a second for the request first. Otherwise the client's send could fail, and it would miss the answer.
void refuse_connection(int connection) {
  pollfd request{.fd = connection, .events = POLLIN};
  ::poll(&request, 1, 1'000);
  write_all(connection, call_problem("403 Forbidden", "refused", "this socket answers only the processes of its job"));
}

}  // namespace

void pass_calls_on(int connection, const RunSpec& spec) {
  std::string bytes;
  char piece[65'536];
  for (ssize_t count = 0; (count = ::read(connection, piece, sizeof piece)) > 0;) {
    bytes.append(piece, static_cast<std::size_t>(count));
    if (bytes.size() > call_bytes_max)
      return void(write_all(connection, failed_call("a job's request may have 4 MiB")));
    for (auto size = request_size(bytes); size <= bytes.size(); size = request_size(bytes)) {
      if (!write_all(connection, pass_on(connection, spec, std::string_view(bytes).substr(0, size)))) return;
      if (asks_to_close(bytes)) return;
      bytes.erase(0, size);
    }
  }
}

RunSocket::RunSocket(const RunSpec& spec) : spec_(spec) {
  if (spec.socket.empty()) return;
  ::mkdir(spec.tmp_folder.c_str(), 0700);
  listener_ = unix_socket_at(spec.socket, ::bind);
  if (::listen(listener_.get(), SOMAXCONN) != 0 || ::fcntl(listener_.get(), F_SETFL, O_NONBLOCK) != 0)
    listener_.reset();
}

int RunSocket::listener() {
  constexpr std::size_t connections_max = 64;
  std::erase_if(children_, [](pid_t child) { return ::waitpid(child, nullptr, WNOHANG) != 0; });
  return children_.size() < connections_max ? listener_.get() : -1;
}

void RunSocket::accept() {
  const Fd connection(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  const pid_t child = connection.valid() ? ::fork() : -1;
  if (child > 0) children_.push_back(child);
  if (child != 0) return;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (spec_.isolation.shares_socket || is_from_this_run(connection.get())) {
    pass_calls_on(connection.get(), spec_);
  } else {
    refuse_connection(connection.get());
  }
  ::_exit(0);
}

}  // namespace hansa
