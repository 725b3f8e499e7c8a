#include "src/node/shim/exec/exec_port.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "messages/streams.hpp"
#include "src/api/stream_frames/port_names.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/node/channel/tcp.hpp"
#include "src/node/run/process_origin.hpp"

namespace hansa {
namespace {

constexpr const char* short_socket_prefix = "/tmp/.hansa-port-";

void for_each_entry(const std::filesystem::path& folder, const std::function<void(const std::filesystem::path&)>& act) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error))
    act(entry->path());
}

// A process of the job descends from the wrapper, unless Slurm started it as a step of the same Slurm job.
bool is_process_of_job(pid_t pid, pid_t wrapper, const char* slurm_job) {
  const auto above = pid > 0 && ::getsid(pid) != 0 ? ancestors_of(pid) : std::nullopt;
  return above && (std::find(above->begin(), above->end(), wrapper) != above->end() ||
                   (slurm_job != nullptr && std::to_string(slurm_job_of(pid, *above)) == slurm_job));
}

// Returns the socket inodes in `wanted` that the job has open. The leader usually has all, so it is searched first.
std::set<std::uint64_t> sockets_of_job(const RunSpec& spec, pid_t wrapper, pid_t leader,
                                       const std::set<std::uint64_t>& wanted) {
  constexpr std::string_view mark = "socket:[";
  std::set<std::uint64_t> found;
  const auto look_at = [&](const std::filesystem::path& process) {
    for_each_entry(process / "fd", [&](const auto& descriptor) {
      std::error_code gone;
      const std::string name = found == wanted ? "" : std::filesystem::read_symlink(descriptor, gone);
      const auto inode = name.starts_with(mark) ? std::strtoull(&name[mark.size()], nullptr, 10) : 0;
      if (wanted.contains(inode)) found.insert(inode);
    });
  };
  look_at("/proc/" + std::to_string(leader));
  if (found == wanted) return found;
  for_each_entry("/proc", [&](const auto& process) {
    const auto pid = static_cast<pid_t>(std::strtol(process.filename().c_str(), nullptr, 10));
    const char* slurm_job = spec.pulse_us > 0 ? std::getenv("SLURM_JOB_ID") : nullptr;
    if (found != wanted && is_process_of_job(pid, wrapper, slurm_job)) look_at(process);
  });
  return found;
}

// A wildcard address can be kept as it is, because Linux connects it to the loopback.
TcpAddress address_of_listener(const TcpSocket::End& end) {
  TcpAddress address;
  address.any.sa_family = end.is_v6 ? AF_INET6 : AF_INET;
  address.set_port(end.port);
  if (end.is_v6) std::memcpy(&address.v6.sin6_addr, end.address.data(), sizeof end.address);
  if (!end.is_v6) address.v4.sin_addr.s_addr = end.address[0];
  return address;
}

// The path of a named port's Unix socket. Where the run's folder won't do (107 bytes at most), a random one in /tmp.
std::string socket_for_port(const RunSpec& spec, const std::string& name) {
  const auto own = spec.tmp_folder + "/.port-" + name;
  return own.size() < 100 && !spec.socket.empty() && spec.pulse_us == 0 ? own : short_socket_prefix + random_name();
}

bool is_own_socket(const std::string& path) {
  struct stat facts {};
  return ::lstat(path.c_str(), &facts) == 0 && S_ISSOCK(facts.st_mode) && facts.st_uid == ::geteuid();
}

}  // namespace

void give_named_ports(RunSpec& spec) {
  std::vector<Fd> held;
  for (const auto& name : streams::port_names_in(spec.launch.ports.value_or(""))) {
    auto address = address_of_listener({});
    socklen_t size = address.size();
    const int probe = held.emplace_back(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)).get();
    if (::bind(probe, &address.any, size) == 0) ::getsockname(probe, &address.any, &size);
    spec.set_variable(streams::variable_of_port(name), std::to_string(address.port()));
    spec.set_variable(streams::variable_of_port(name) + "_SOCKET", socket_for_port(spec, name));
  }
}

void remove_named_ports(const RunSpec& spec) {
  for (const auto& name : streams::port_names_in(spec.launch.ports.value_or(""))) {
    const auto path = spec.variable(streams::variable_of_port(name) + "_SOCKET");
    if (path.starts_with(short_socket_prefix)) ::unlink(path.c_str());
  }
}

JobPort::JobPort(const RunSpec& spec, pid_t wrapper, pid_t leader, std::string port)
    : port_(std::move(port)), has_own_network_(spec.isolation.network != GuestNetwork::host) {
  const auto names = streams::port_names_in(spec.launch.ports.value_or(""));
  const bool is_named = std::find(names.begin(), names.end(), port_) != names.end();
  if (is_named) socket_ = spec.variable(streams::variable_of_port(port_) + "_SOCKET");
  number_ = std::strtoul((is_named ? spec.variable(streams::variable_of_port(port_)) : port_).c_str(), nullptr, 10);
  if (number_ == 0 || has_own_network_) return;
  std::set<std::uint64_t> inodes;
  for (const auto& each : listeners()) inodes.insert(each.inode);
  own_sockets_ = sockets_of_job(spec, wrapper, leader, inodes);
}

std::vector<TcpSocket> JobPort::listeners() const {
  auto sockets = tcp_sockets(own_process_, true);
  std::erase_if(sockets, [this](const TcpSocket& each) { return each.local.port != number_; });
  return sockets;
}

std::optional<TcpSocket> JobPort::own_listener() const {
  std::optional<TcpSocket> found;
  for (const auto& each : listeners()) {
    if (!has_own_network_ && !own_sockets_.contains(each.inode)) return std::nullopt;
    if (!found) found = each;
  }
  return found;
}

// Checks the listeners again after connecting, in case another user took the port. Finding no listener then is fine.
Fd JobPort::connect() const {
  if (is_own_socket(socket_)) return unix_socket_at(socket_, ::connect);
  const auto listener = own_listener();
  if (!listener) return {};
  Fd connection = connect_tcp(address_of_listener(listener->local), 20);
  if (!connection.valid() && listener->local.is_v6 && listener->local.address == TcpSocket::End{}.address)
    connection = connect_tcp(address_of_listener({.port = listener->local.port}), 20);  // the loopback lacks IPv6
  if (has_own_network_) return connection;
  for (const auto& each : listeners()) {
    if (!own_sockets_.contains(each.inode)) return {};
  }
  return connection;
}

void JobPort::serve(ExecStream& stream, bool only_looks) const {
  if (number_ == 0) stream.fail(ReasonCode::stream_port_unknown, port_);
  ExecTarget target{.input = only_looks ? Fd() : connect()};
  if (!(only_looks ? is_own_socket(socket_) || own_listener() : target.input.valid()))
    stream.fail(ReasonCode::stream_port_closed, port_);
  ::fcntl(target.input.get(), F_SETFL, O_NONBLOCK);
  target.output = Fd(::dup(target.input.get()));
  target.on_control = [&](streams::Frame frame) {
    if (frame.kind == streams::FrameKind::end) ::shutdown(target.input.get(), SHUT_WR);
  };
  stream.send(streams::FrameKind::opened);
  while (stream.move(target)) {
    if (stream.was_output_reset()) stream.fail(ReasonCode::stream_broken);
    if (!target.input.valid() && !target.output.valid()) stream.exit(0);
  }
}

}  // namespace hansa
