#include "src/platform/sign_in/provider.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <nlohmann/json.hpp>

#include "messages/access.hpp"
#include "src/base/os/fd.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/subprocess.hpp"

namespace hansa::platform {
namespace {

constexpr auto step_time_max = std::chrono::seconds(15);  // the web page waits for 20 s

Error helper_failure(const Reason& why) {
  return internal_error({ReasonCode::sign_in_helper_failed, {{"why", why}}});
}

// The socket becomes the standard input and output of hansa-oidc.
Result<pid_t> start_helper(const Fd& socket) {
  const pid_t pid = start_subprocess(
      {.words = {helper_path("hansa-oidc")}, .descriptors = {socket.get(), socket.get(), STDERR_FILENO}});
  if (pid < 0) return helper_failure(said(std::strerror(errno)));
  return pid;
}

Provider::Answer parse_answer(const std::string& text) {
  auto answer = nlohmann::json::parse(text, nullptr, false);
  if (!answer.is_object()) return helper_failure(ReasonCode::sign_in_helper_silent);
  const auto problem = answer.value("problem", "");
  const auto why = answer.value("why", "");
  if (problem == "silent") return unreachable({ReasonCode::provider_silent, {{"why", why}}});
  if (problem == "declined") return refusal(ReasonCode::sign_in_declined);
  if (!problem.empty()) return refusal({ReasonCode::provider_failed, {{"why", why}}});
  return answer;
}

}  // namespace

Provider::Answer Provider::read_answer(int socket, Deadline deadline) const {
  constexpr int period_ms = 100;
  std::string text;
  while (!stopping_ && std::chrono::steady_clock::now() < deadline) {
    pollfd wait{socket, POLLIN, 0};
    if (::poll(&wait, 1, period_ms) <= 0) continue;
    char piece[4'096];
    const auto count = ::read(socket, piece, sizeof piece);
    if (count <= 0) return parse_answer(text);
    text.append(piece, static_cast<std::size_t>(count));
  }
  return unreachable({ReasonCode::provider_silent, {{"why", "timeout"}}});
}

Provider::Answer Provider::run(const Fields& fields, Deadline deadline) const {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return helper_failure(said(std::strerror(errno)));
  const Fd ours(ends[0]);
  const auto pid = start_helper(Fd(ends[1]));
  if (!pid) return pid.error();
  // The request has only a few kB and fits into the socket's buffer, so this write does not block.
  write_all(ours.get(), nlohmann::json(fields).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  ::shutdown(ours.get(), SHUT_WR);
  auto answer = read_answer(ours.get(), deadline);
  ::kill(*pid, SIGKILL);
  ::waitpid(*pid, nullptr, 0);
  return answer;
}

void Provider::ask(const std::string& step, Fields fields, const std::function<void(const Answer&)>& done) {
  for (const auto& [name, value] : client_) fields[name] = value;
  fields["step"] = step;
  const auto deadline = std::chrono::steady_clock::now() + step_time_max;
  const AdapterTimeout timeout{step_time_max, unreachable({ReasonCode::provider_silent, {{"why", "timeout"}}})};
  const auto work = [this, fields, deadline] { return run(fields, deadline); };
  adapter_.ask_for<nlohmann::json>(timeout, work, done, {.party = step});
}

}  // namespace hansa::platform
