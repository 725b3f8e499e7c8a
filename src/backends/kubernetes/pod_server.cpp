#include "src/backends/kubernetes/pod_server.hpp"

#include <fcntl.h>

#include <algorithm>

#include "src/base/os/thread_name.hpp"
#include "src/files/files.hpp"

namespace hansa::kubernetes {
namespace {

// Beyond this many unauthenticated connections the oldest is closed, so that idle ones can't keep a pod out.
constexpr std::ptrdiff_t unproven_max = 128;
constexpr std::ptrdiff_t per_pod_max = 72;

}  // namespace

void PodServer::start() {
  acceptor_ = std::thread(named_thread("pod server", [this] { accept_all(); }));
}

void PodServer::stop() {
  if (!acceptor_.joinable()) return;
  ::shutdown(listener_.get(), SHUT_RDWR);
  acceptor_.join();
  {
    const std::lock_guard lock(mutex_);
    for (const auto& connection : connections_) ::shutdown(connection.socket, SHUT_RDWR);
  }
  for (auto& connection : connections_) connection.thread.join();
  connections_.clear();
}

void PodServer::accept_all() {
  while (true) {
    Fd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!socket.valid() && errno == EINVAL) return;  // stop() has shut the listener down
    if (socket.valid()) {
      admit(std::move(socket));
    } else {
      paused_for_descriptors(errno);
    }
  }
}

void PodServer::admit(Fd socket) {
  const std::lock_guard lock(mutex_);
  connections_.remove_if([](Connection& each) {
    if (each.is_done) each.thread.join();
    return each.is_done;
  });
  const auto is_unproven = [](const Connection& each) { return each.pod.empty() && each.socket >= 0; };
  if (std::ranges::count_if(connections_, is_unproven) >= unproven_max)
    ::shutdown(std::exchange(std::ranges::find_if(connections_, is_unproven)->socket, -1), SHUT_RDWR);
  auto& connection = connections_.emplace_back(Connection{.socket = socket.get()});
  try {
    connection.thread = std::thread([this, &connection, own = std::move(socket)] {
      name_this_thread("pod connection");
      serve(connection, Fd(::fcntl(own.get(), F_DUPFD_CLOEXEC, 0)));
      const std::lock_guard done(mutex_);
      connection.socket = -1;
      connection.is_done = true;
    });
  } catch (const std::system_error&) {
    connections_.pop_back();  // no thread could be started; the pod will dial again
  }
}

void PodServer::serve(Connection& connection, Fd socket) {
  char kind = 0;
  set_socket_timeout(socket.get(), 20);
  if (!receive_exactly(socket.get(), &kind, 1)) return;
  if (kind == asks_for_program) return send_program(socket.get());
  if (kind != opens_channel) return;
  auto channel = Channel::answer(std::move(socket), [this](const std::string& pod) { return secret_of(pod); });
  const auto first = channel ? channel->receive_fields() : std::nullopt;
  const auto hello = first ? Hello::from(*first) : std::nullopt;
  if (!hello || !note_authenticated(connection, channel->name(), hello->purpose)) return;
  if (const auto link = link_of(channel->name())) return link->serve(*channel, *hello);
  if (hello->purpose == Purpose::control && channel->receive()) channel->send(Orders{.dismissed = true}.to_text());
}

void PodServer::send_program(int socket) const {
  std::string hash(64, '\0');
  if (!receive_exactly(socket, hash.data(), hash.size())) return;
  for (const auto& [architecture, programs] : programs_) {
    const auto program = std::ranges::find(programs.fetched, hash, &PodProgram::hash);
    if (program == programs.fetched.end()) continue;
    std::string piece;
    for (std::uint64_t at = 0; at < program->bytes; at += piece.size()) {
      if (!staging::read_at(program->file.get(), at, std::min(Channel::piece_bytes, program->bytes - at), piece) ||
          piece.empty() || !send_exactly(socket, piece.data(), piece.size()))
        break;
    }
    return;
  }
}

// Except for calls and execs, an agent has one connection for each purpose. So an older one is dead, and is closed.
bool PodServer::note_authenticated(Connection& connection, const std::string& pod, Purpose purpose) {
  const std::lock_guard lock(mutex_);
  std::ptrdiff_t count = 0;
  for (const auto& other : connections_) {
    if (other.pod != pod || other.is_done || other.purpose != purpose) continue;
    if (purpose != Purpose::call && purpose != Purpose::exec) ::shutdown(other.socket, SHUT_RDWR);
    ++count;
  }
  connection.pod = pod;
  connection.purpose = purpose;
  return connection.socket >= 0 && (count < per_pod_max || purpose != Purpose::call);
}

std::shared_ptr<PodLink> PodServer::link_of(const std::string& pod) {
  const std::lock_guard lock(mutex_);
  const auto found = links_.find(pod);
  return found == links_.end() ? nullptr : found->second;
}

void PodServer::add(const std::string& pod, std::shared_ptr<PodLink> link) {
  const std::lock_guard lock(mutex_);
  links_[pod] = std::move(link);
}

// The control connection stays open, so that it can carry the pod's dismissal.
void PodServer::remove(const std::string& pod) {
  std::unique_lock lock(mutex_);
  const auto link = links_.extract(pod);
  for (const auto& connection : connections_) {
    if (connection.pod == pod && connection.purpose != Purpose::control) ::shutdown(connection.socket, SHUT_RDWR);
  }
  lock.unlock();
  if (link) link.mapped()->close();
}

}  // namespace hansa::kubernetes
