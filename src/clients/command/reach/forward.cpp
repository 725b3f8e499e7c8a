// `hansa forward` makes a job's port available on this machine's loopback. Each connection gets its own stream.
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>

#include <thread>

#include "messages/streams.hpp"
#include "src/api/stream_frames/port_names.hpp"
#include "src/base/os/tcp_sockets.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/clients/command/http/connections.hpp"
#include "src/clients/command/reach/job_stream.hpp"
#include "src/clients/command/reach/reach_verbs.hpp"

namespace hansa::client {
namespace {

struct Forwarding {
  DaemonAddress address;
  std::string job;
  streams::StreamRequest request;
  std::uint16_t local_port = 0;
};

// Checks who has connected, since all users of a login node share its loopback. Root is allowed too, because the port
// relays of containers and of WSL run as root.
bool is_of_this_user(int connection, std::uint16_t local_port) {
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  if (::getpeername(connection, reinterpret_cast<sockaddr*>(&peer), &size) != 0) return false;
  const Fd own_process(::open("/proc/self", O_PATH | O_CLOEXEC));
  return std::ranges::any_of(tcp_sockets(own_process, false), [&](const TcpSocket& each) {
    const bool is_peer =
        each.local.is(peer.sin_addr.s_addr, ntohs(peer.sin_port)) && each.remote.is(htonl(INADDR_LOOPBACK), local_port);
    return is_peer && (each.user == 0 ? each.inode != 0 || ::geteuid() == 0
                                      : each.user == ::geteuid());  // a closed socket is listed as root's, with inode 0
  });
}

Status carry_connection(const Forwarding& to, int connection) {
  if (!is_of_this_user(connection, to.local_port)) return refusal(tr("refused a connection of another user"));
  JobStream stream(to.address);
  if (auto opened = stream.open(to.job, to.request); !opened) return opened;
  const auto code = stream.carry(connection, -1, [&](streams::Frame frame) {
    if (frame.kind == streams::FrameKind::end) ::shutdown(connection, SHUT_WR);
    return frame.kind != streams::FrameKind::data || write_patiently(connection, frame.payload);
  });
  return code ? success() : Status(code.error());
}

// After a failure the connection is reset, so that the client does not take a truncated answer for a whole one.
void forward_connection(const Forwarding& to, const Fd& connection) {
  const auto carried = carry_connection(to, connection.get());
  if (carried) return;
  complain(carried.error().text);
  const linger reset{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(connection.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

// Runs until the job ends or the token is refused, even if the daemon restarts. Each connection holds a copy of `to`.
Error forward_all(Daemon& daemon, const std::shared_ptr<const Forwarding>& to, int listener) {
  constexpr long connections_max = 256;
  while (true) {
    pollfd wait{.fd = to.use_count() <= connections_max ? listener : -1, .events = POLLIN};
    if (Fd connection(::poll(&wait, 1, 2'000) > 0 ? ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC) : -1);
        connection.valid()) {
      std::thread(named_thread("forwarded port", [to, own = std::move(connection)] {
        forward_connection(*to, own);
      })).detach();
    } else if (to.use_count() == 1) {
      const auto asked = daemon.ask({.target = "/v1/jobs/" + escape(to->job) + "/stream"});
      if (!asked && (asked.error().kind == ErrorKind::refused || asked.error().kind == ErrorKind::not_found))
        return asked.error();
    }
  }
}

// Checks the port without connecting, as the job's server may accept only one connection. A closed port only causes a
// warning, since the server may be about to start.
Status try_forwarding(const Forwarding& to) {
  auto request = to.request;
  request.only_looks = true;
  auto opened = JobStream(to.address).open(to.job, request);
  if (opened || reason_of(opened.error()).code != ReasonCode::stream_port_closed) return opened;
  complain(opened.error().text);
  return success();
}

}  // namespace

Outcome run_forward(Context& context, const Args& args) {
  const auto ports = args.words.size() == 2 ? args.words[1] : "";
  const auto colon = ports.find(':');
  const auto port = ports.substr(colon + 1);
  const auto local = colon == ports.npos ? args.last("port") : ports.substr(0, colon);
  if (!(streams::is_port_name(port) || streams::is_port_number(port)) ||
      (local && *local != "0" && !streams::is_port_number(*local)))
    return usage_error(tr("name a job and its port, by a number up to 65535 or a name: hansa forward ID [LOCAL:]PORT"));
  Forwarding to{context.daemon.address(),
                args.words[0],
                {.port = port},
                static_cast<std::uint16_t>(std::strtoul(local.value_or(port).c_str(), nullptr, 10))};
  const auto listens = try_forwarding(to);
  if (!listens) return listens.error();
  auto listener = listen_on_loopback(to.local_port);
  if (!listener && !local) listener = listen_on_loopback(to.local_port = 0);
  if (!listener) return listener.error();
  ::signal(SIGPIPE, SIG_IGN);
  print("http://127.0.0.1:" + std::to_string(to.local_port) + "/\n");
  if (flush_output() != 0) return 1;
  return forward_all(context.daemon, std::make_shared<const Forwarding>(to), listener->get());
}

}  // namespace hansa::client
