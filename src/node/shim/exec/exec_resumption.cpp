#include "src/node/shim/exec/exec_resumption.hpp"

#include <utility>

#include "src/base/os/unix_socket.hpp"

namespace hansa {

bool ExecResumption::listen() {
  Fd socket = unix_socket_at(path_, ::bind);
  if (!socket.valid() || ::listen(socket.get(), SOMAXCONN) != 0) return false;
  listener_ = std::move(socket);
  return true;
}

void ExecResumption::close() {
  ::unlink(path_.c_str());
  listener_.reset();
}

std::optional<ExecResumption::Returned> ExecResumption::accept() const {
  const Fd later_exec(::accept4(listener(), nullptr, nullptr, SOCK_CLOEXEC));
  Returned returned{.connection = receive_descriptor(later_exec.get())};
  const auto count = ::recv(later_exec.get(), &returned.offset, sizeof returned.offset, MSG_WAITALL);
  if (!returned.connection.valid() || count != sizeof returned.offset) return std::nullopt;
  return returned;
}

bool ExecResumption::pass_on(int connection, std::uint64_t offset) const {
  const Fd first_exec = unix_socket_at(path_, ::connect);
  return send_descriptor(first_exec.get(), connection) &&
         ::send(first_exec.get(), &offset, sizeof offset, MSG_NOSIGNAL) == sizeof offset;
}

}  // namespace hansa
