#include "src/client/http/patience.hpp"

#include <thread>

#include "hansa/types/translation.hpp"
#include "src/client/text/output.hpp"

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

Result<Reply> ask_for_news(Daemon& daemon, const std::string& target, const std::string& wait) {
  if (!daemon.has_answered()) return daemon.ask({.target = target});
  return ask_until_reached([&] { return daemon.ask({.target = target + wait}); },
                           {.now = std::chrono::steady_clock::now,
                            .pass = [] { std::this_thread::sleep_for(std::chrono::milliseconds(250)); }});
}

}  // namespace hansa::client
