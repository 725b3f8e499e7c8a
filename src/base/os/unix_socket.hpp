// Unix sockets: addresses for paths of any length, and descriptors that are passed to another process.
#pragma once

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstring>
#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

// `use` is bind or connect. A leading '@' means an abstract socket. On failure, the Fd is invalid and errno is set.
template <class Use>
Fd unix_socket_at(std::string path, Use use) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  Fd folder;
  if (const auto slash = path.rfind('/'); path.size() >= sizeof address.sun_path && slash != std::string::npos) {
    folder = Fd(::open(path.substr(0, slash).c_str(), O_PATH | O_CLOEXEC));
    if (folder.valid()) path = "/proc/self/fd/" + std::to_string(folder.get()) + path.substr(slash);
  }
  errno = ENAMETOOLONG;
  if (path.size() >= sizeof address.sun_path) return {};
  path.copy(address.sun_path, path.size());
  if (path.starts_with('@')) address.sun_path[0] = '\0';
  Fd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket.valid() && use(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    socket.reset();
  return socket;
}

// A message for sendmsg() or recvmsg(), with one byte of data and room for one descriptor. It allocates no memory.
struct DescriptorMessage {
  char byte = 0;
  iovec part{&byte, 1};
  alignas(cmsghdr) char room[CMSG_SPACE(sizeof(int))] = {};
  msghdr head{.msg_iov = &part, .msg_iovlen = 1, .msg_control = room, .msg_controllen = sizeof room};
};

// If `descriptor` is -1, sends a message without a descriptor.
inline bool send_descriptor(int socket, int descriptor) {
  DescriptorMessage message;
  auto* passed = CMSG_FIRSTHDR(&message.head);
  passed->cmsg_len = CMSG_LEN(sizeof descriptor);
  passed->cmsg_level = SOL_SOCKET;
  passed->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(passed), &descriptor, sizeof descriptor);
  if (descriptor < 0) message.head.msg_controllen = 0;
  return ::sendmsg(socket, &message.head, MSG_NOSIGNAL) == 1;
}

inline Fd receive_descriptor(int socket) {
  DescriptorMessage message;
  const auto* passed = ::recvmsg(socket, &message.head, MSG_CMSG_CLOEXEC) == 1 ? CMSG_FIRSTHDR(&message.head) : nullptr;
  int descriptor = -1;
  if (passed != nullptr) std::memcpy(&descriptor, CMSG_DATA(passed), sizeof descriptor);
  return Fd(descriptor);
}

}  // namespace hansa
