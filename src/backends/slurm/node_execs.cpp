#include "src/backends/slurm/node_execs.hpp"

#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <poll.h>

#include <cstring>

#include "messages/streams.hpp"
#include "src/api/stream_frames/port_names.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/shim/exec/exec_server.hpp"

namespace hansa {
namespace {

std::vector<std::string> addresses_of_machine() {
  std::vector<std::string> found;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return found;
  for (const auto* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET ||
        (each->ifa_flags & (IFF_RUNNING | IFF_LOOPBACK)) != IFF_RUNNING)
      continue;
    char text[INET_ADDRSTRLEN];
    found.emplace_back(
        ::inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in*>(each->ifa_addr)->sin_addr, text, sizeof text));
  }
  ::freeifaddrs(all);
  return found;
}

std::optional<Channel> accept_wrapper(const Fd& listener, const std::string& secret, std::int64_t within_ms) {
  const auto until_ms = boottime_us() / 1'000 + within_ms;
  pollfd wait{.fd = listener.get(), .events = POLLIN};
  for (auto left = within_ms; left > 0 && ::poll(&wait, 1, static_cast<int>(left)) > 0;
       left = until_ms - boottime_us() / 1'000) {
    Fd socket(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    set_socket_timeout(socket.get(), 2);
    if (char kind = 0; !receive_exactly(socket.get(), &kind, 1) || kind != opens_channel) continue;
    auto channel = Channel::answer(std::move(socket), [&](const std::string&) { return secret; });
    if (channel && channel->receive() && channel->send({})) return channel;
  }
  return std::nullopt;
}

Error node_not_entered(const char* step) {
  const std::string error = std::strerror(errno);
  return refusal({ReasonCode::stream_not_entered, {{"detail", step + (": " + error)}}});
}

}  // namespace

std::optional<ReachAddress> ReachAddress::parse(std::string_view text) {
  const auto colon = text.ends_with(']') ? text.npos : text.rfind(':');
  const std::string named(text.substr(0, colon));
  if (!named.empty() && !parse_tcp_address(named + ":0")) return std::nullopt;
  if (colon == text.npos) return ReachAddress{named};
  const std::string ports(text.substr(colon + 1)), first = ports.substr(0, ports.find('-')),
                                                   last = ports.substr(ports.find('-') + 1);
  if (!streams::is_port_number(first) || !streams::is_port_number(last) || std::stoi(first) > std::stoi(last))
    return std::nullopt;
  return ReachAddress{named, static_cast<unsigned>(std::stoi(first)), static_cast<unsigned>(std::stoi(last))};
}

NodeExecs::~NodeExecs() {
  for (const auto& each : carried_) {
    const auto carried = each.first.lock();
    if (!carried) continue;
    ::shutdown(carried->socket.get(), SHUT_RDWR);
    ::shutdown(carried->channel.socket(), SHUT_RDWR);
  }
}

std::shared_ptr<NodeExecs::Port> NodeExecs::port_of(const std::string& run) {
  const std::lock_guard lock(mutex_);
  carried_.remove_if([](const auto& each) { return each.first.expired(); });
  auto& port = ports_[run];
  if (!port) port = std::make_shared<Port>();
  port->last_asked = std::chrono::steady_clock::now();
  return port;
}

void NodeExecs::close_idle_ports(std::chrono::seconds idle) {
  const std::lock_guard lock(mutex_);
  const auto since = std::chrono::steady_clock::now() - idle;
  std::erase_if(ports_,
                [&](const auto& each) { return each.second.use_count() == 1 && each.second->last_asked <= since; });
}

Fd NodeExecs::listen() const {
  auto address = parse_tcp_address((address_.host.empty() ? "0.0.0.0" : address_.host) + ":0").value_or(TcpAddress{});
  for (auto port = address_.first_port; port <= address_.last_port; ++port) {
    address.set_port(static_cast<std::uint16_t>(port));
    if (Fd listener = listen_tcp(address); listener.valid() && ::fcntl(listener.get(), F_SETFL, O_NONBLOCK) == 0)
      return listener;
  }
  return {};
}

std::vector<std::string> NodeExecs::addresses_of(const Fd& listener, bool is_same_machine) const {
  TcpAddress bound;
  socklen_t size = sizeof bound;
  ::getsockname(listener.get(), &bound.any, &size);
  auto hosts = address_.host.empty() ? addresses_of_machine() : std::vector{address_.host};
  if (address_.host.empty() && (is_same_machine || hosts.empty())) hosts.insert(hosts.begin(), "127.0.0.1");
  for (auto& host : hosts) host += ":" + std::to_string(bound.port());
  return hosts;
}

Result<int> NodeExecs::open(int control_folder, const std::function<void()>& wake) {
  const auto claim = read_claim(control_folder);
  const auto spec = RunSpec::from_text(read_file_at(control_folder, "spec").value_or(""));
  if (!spec || spec->secret.empty() || !claim || claim->by_host || ::faccessat(control_folder, "status", F_OK, 0) == 0)
    return refusal(ReasonCode::stream_job_not_running);
  const auto port = port_of(spec->run);
  const std::unique_lock turn(port->turn, std::chrono::seconds(10));
  if (!turn) return errno = ETIMEDOUT, node_not_entered("accept");
  if (auto waiting = accept_wrapper(port->listener, spec->secret, port->listener.valid() ? 100 : 0))
    return carry(std::move(*waiting), port);
  if (!port->listener.valid()) port->listener = listen();
  if (!port->listener.valid()) {
    close_idle_ports({});  // free a port, since the operator's range may be narrow
    port->listener = listen();
  }
  if (!port->listener.valid()) return node_not_entered("slurm.reach_address");
  FieldText call;
  call.add("call", random_name());
  const auto addresses = addresses_of(port->listener, claim->wrapper.boot == read_boot_id());
  for (const auto& address : addresses) call.add("address", address);
  if (!write_file_at(control_folder, exec_file, call.text(), 0644)) return node_not_entered("write");
  wake();
  auto channel = accept_wrapper(port->listener, spec->secret, 15'000);
  ::unlinkat(control_folder, exec_file, 0);
  if (!channel) return unreachable({ReasonCode::stream_node_silent, {{"detail", addresses.front()}}});
  return carry(std::move(*channel), port);
}

Result<int> NodeExecs::carry(Channel channel, std::shared_ptr<Port> port) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return node_not_entered("socketpair");
  Fd near(ends[0]);
  const auto carried = std::make_shared<Carried>(Carried{Fd(ends[1]), std::move(channel)});
  const std::lock_guard lock(mutex_);
  carried_.emplace_back(carried, named_thread("node stream", [carried, held = std::move(port)] {
                          carry_stream(carried->socket.get(), carried->channel);
                        }));
  return near.release();
}

}  // namespace hansa
