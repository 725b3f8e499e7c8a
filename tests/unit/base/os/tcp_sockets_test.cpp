#include "src/base/os/tcp_sockets.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "src/node/channel/tcp.hpp"

namespace hansa {
namespace {

TEST(TcpSockets, TheQuickWayAndProcDescribeAListenerAlike) {
  auto address = parse_tcp_address("127.0.0.1:0").value_or(TcpAddress{});
  const Fd listener = listen_tcp(address), own_process(::open("/proc/self", O_PATH | O_CLOEXEC));
  socklen_t size = address.size();
  struct stat facts {};
  ASSERT_EQ(::getsockname(listener.get(), &address.any, &size), 0);
  ASSERT_EQ(::fstat(listener.get(), &facts), 0);
  const auto is_it = [&](const TcpSocket& each) {
    return each.local.is(htonl(INADDR_LOOPBACK), address.port()) && each.inode == facts.st_ino &&
           each.user == ::geteuid();
  };
  std::vector<TcpSocket> of_proc;
  read_tcp_sockets(own_process, "net/tcp", true, of_proc);
  EXPECT_TRUE(std::ranges::any_of(of_proc, is_it));
  EXPECT_TRUE(std::ranges::any_of(tcp_sockets(own_process, true), is_it));
  EXPECT_TRUE(std::ranges::any_of(tcp_sockets(own_process, false), is_it));
}

}  // namespace
}  // namespace hansa
