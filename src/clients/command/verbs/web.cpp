// web: the site's page on a loopback port, relayed to the site's socket.
//
// Every user of the machine can reach that port, while the daemon trusts the Unix socket's peer. So the relay first
// asks the daemon to treat each of its connections as anonymous: from then on only a token counts.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <atomic>
#include <cstring>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/fd.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/clients/command/http/connections.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

constexpr int relayed_max = 400;

bool send_whole(int to, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto sent = ::send(to, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

bool give_up_identity(int daemon) {
  if (!send_whole(daemon, "POST /v1/sessions/relay HTTP/1.1\r\nHost: hansa\r\n\r\n")) return false;
  std::string head;
  for (char next = 0; !head.ends_with("\r\n\r\n") && ::recv(daemon, &next, 1, 0) == 1;) head += next;
  return head.starts_with("HTTP/1.1 204 ");
}

void relay_browser(int browser, const std::string& socket_path) {
  const Fd daemon(open_unix(socket_path, Patience::none));
  if (!daemon.valid() || !give_up_identity(daemon.get())) return;
  pollfd ends[] = {{browser, POLLIN, 0}, {daemon.get(), POLLIN, 0}};
  char bytes[65'536];
  while (::poll(ends, 2, -1) > 0) {
    const int from = ends[1].revents != 0 ? 1 : 0;
    const auto count = ::recv(ends[from].fd, bytes, sizeof bytes, 0);
    if (count <= 0 || !send_whole(ends[1 - from].fd, {bytes, static_cast<std::size_t>(count)})) return;
  }
}

[[noreturn]] void relay_all(int listener, const std::string& socket_path) {
  for (std::atomic<int> open = 0;;) {
    Fd browser(open < relayed_max ? ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC) : -1);
    if (!browser.valid()) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      continue;
    }
    ++open;
    std::thread([&, browser = std::move(browser)] {
      name_this_thread("web proxy");
      relay_browser(browser.get(), socket_path);
      --open;
    }).detach();
  }
}

// Other users can read a command line, so the browser gets the address with its sign-in code from a private file.
void open_in_browser(const std::string& address) {
  auto program = from_environment("BROWSER");
  if (program.empty() && from_environment("DISPLAY").empty() && from_environment("WAYLAND_DISPLAY").empty()) return;
  if (program.empty()) program = "xdg-open";
  const auto folder = from_environment("XDG_RUNTIME_DIR");
  auto path = (folder.empty() ? "/tmp" : folder) + "/hansa-web-XXXXXX.html";
  const Fd file(::mkostemps(path.data(), 5, O_CLOEXEC));
  if (::dprintf(file.get(), "<meta http-equiv=refresh content=\"0;url=%s\">\n", address.c_str()) < 0) return;
  start_subprocess({.words = {"/bin/sh", "-c", R"($0 "$1" & sleep 60; rm -f "$1")", program, path}});
}

}  // namespace

Outcome run_web(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  const auto wanted = parse_count(args.last("port").value_or("0"));
  if (!wanted || *wanted > 65'535) return usage_error(tr("--port: must be a number up to 65535"));
  const auto reply = context.daemon.ask({.method = "POST", .target = "/v1/sessions/codes"});
  if (!reply && reply.error().kind == ErrorKind::not_found)
    return refusal(tr("this site's daemon is too old to have a web page"));
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  const auto show = [&](const std::string& site) {
    const auto address = site + "/#code=" + escape(text_of(*answer, "code"));
    print(address + "\n");
    if (flush_output() != 0) return false;
    if (!args.has("no-open")) open_in_browser(address);
    return true;
  };
  const auto& socket_path = context.daemon.address().socket_path;
  if (socket_path.empty()) return show(context.daemon.address().text()) ? 0 : 1;
  auto port = static_cast<std::uint16_t>(*wanted);
  const auto listener = listen_on_loopback(port);
  if (!listener) return listener.error();
  if (!show("http://127.0.0.1:" + std::to_string(port))) return 1;
  complain(tr("this address signs in once; the page works until you press Ctrl-C"));
  relay_all(listener->get(), socket_path);
}

}  // namespace hansa::client
