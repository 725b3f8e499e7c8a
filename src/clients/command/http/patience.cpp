#include "src/clients/command/http/patience.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {

Result<Reply> ask_until_reached(const std::function<Result<Reply>()>& ask, const Pauses& pauses) {
  auto reply = ask();
  if (reply || reply.error().kind != ErrorKind::unreachable) return reply;
  remark(tr("retrying for up to 60 s: {}", reply.error().text));
  const auto until = pauses.now() + std::chrono::seconds(60);
  while (!reply && reply.error().kind == ErrorKind::unreachable && pauses.now() < until) {
    pauses.pass();
    reply = ask();
  }
  return reply;
}

Result<Reply> ask_until_original_is_dead(const std::function<Result<Reply>()>& ask,
                                         const std::function<bool()>& is_in_doubt, const Pauses& pauses) {
  auto reply = ask();
  const auto fails_as = [&](ErrorKind kind) { return !reply && reply.error().kind == kind; };
  if (!fails_as(ErrorKind::overloaded) || !is_in_doubt()) return reply;
  auto why = reply.error();
  remark(tr("retrying for up to 2 min: {}", why.text));
  const auto until = pauses.now() + std::chrono::minutes(2);
  while (fails_as(ErrorKind::overloaded) && pauses.now() < until) {
    pauses.pass();
    reply = ask();
  }
  if (fails_as(ErrorKind::unreachable)) return why;  // the copy has found its original alive, and has stopped
  return reply;
}

Result<Reply> ask_to_submit(Daemon& daemon, const Ask& submission) {
  const auto is_in_doubt = [&] {
    const auto reply = daemon.ask({.target = "/v1/status"});
    const auto status = nlohmann::json::parse(reply ? reply->body : "{}", nullptr, false);
    return std::ranges::any_of(list_of(status, "problems"),
                               [](const auto& problem) { return text_of(problem, "code") == "original_may_run"; });
  };
  return ask_until_original_is_dead(
      [&] { return daemon.ask(submission); }, is_in_doubt,
      {.now = std::chrono::steady_clock::now, .pass = [] { std::this_thread::sleep_for(std::chrono::seconds(1)); }});
}

Result<Reply> ask_for_news(Daemon& daemon, const std::string& target, const std::string& wait) {
  if (!daemon.has_answered()) return daemon.ask({.target = target});
  return ask_until_reached([&] { return daemon.ask({.target = target + wait}); },
                           {.now = std::chrono::steady_clock::now,
                            .pass = [] { std::this_thread::sleep_for(std::chrono::milliseconds(250)); }});
}

}  // namespace hansa::client
