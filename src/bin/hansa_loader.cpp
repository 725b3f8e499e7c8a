// hansa-loader: the first program of a pod's containers. It must fit into a ConfigMap of 1 MiB, so it uses libc alone.
//
//   --agent NAME=HASH…  fetches these programs from the daemon, checks them, and becomes the agent
//   --job               waits for them, and becomes process 1 of the job's container
//   --await-files       waits until the agent has all that the job's container mounts
#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <sys/stat.h>

#include <cstdio>
#include <cstring>
#include <ctime>

#include "src/node/channel/tcp.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace {

using namespace hansa;
using namespace hansa::kubernetes;

constexpr std::size_t hash_digits = 64;
constexpr time_t patience_s = 45;
constexpr const char* draft = "/hansa/bin/.draft";
char address[64];

void make_own_folders() {
  for (const char* folder : {in_pod::programs, in_pod::control, in_pod::work, in_pod::tmp, in_pod::volumes})
    ::mkdir(folder, 0700);
}

Fd dial_daemon() {
  const Fd file(::open(in_pod::daemon_address, O_RDONLY | O_CLOEXEC));
  const auto size = ::read(file.get(), address, sizeof address - 1);
  address[size > 0 ? size : 0] = '\0';
  const auto parsed = parse_tcp_address(address);
  return parsed ? connect_tcp(*parsed) : Fd();
}

bool fetch(const char* hash) {
  const Fd socket = dial_daemon();
  const Fd file(::open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0700));
  if (!socket.valid() || !send_exactly(socket.get(), &asks_for_program, 1) ||
      !send_exactly(socket.get(), hash, hash_digits))
    return false;
  crypto_generichash_state state;
  ::crypto_generichash_init(&state, nullptr, 0, hash_digits / 2);
  static unsigned char piece[1 << 18];
  for (ssize_t count = 0; (count = ::read(socket.get(), piece, sizeof piece)) > 0;) {
    ::crypto_generichash_update(&state, piece, count);
    if (!write_all(file.get(), {reinterpret_cast<char*>(piece), static_cast<std::size_t>(count)})) return false;
  }
  ::crypto_generichash_final(&state, piece, hash_digits / 2);
  char digits[hash_digits + 1];
  errno = EPROTO;
  return std::strcmp(::sodium_bin2hex(digits, sizeof digits, piece, hash_digits / 2), hash) == 0;
}

// The error goes to stderr, because Kubernetes shows the last lines of a container that failed.
bool fetch_patiently(const char* program) {
  const char* hash = std::strchr(program, '=');
  if (hash == nullptr || std::strlen(hash + 1) != hash_digits) return false;
  for (const auto until = ::time(nullptr) + patience_s; !fetch(hash + 1); ::usleep(300'000)) {
    if (::time(nullptr) < until) continue;
    std::fprintf(stderr, "the pod can't reach the daemon at %s (%s): check kubernetes.advertise and the firewall\n",
                 address, std::strerror(errno == EINPROGRESS ? ETIMEDOUT : errno));
    return false;
  }
  char path[128];
  std::snprintf(path, sizeof path, "%s/%.*s", in_pod::programs, static_cast<int>(hash - program), program);
  return ::rename(draft, path) == 0;
}

int become_pod_program(char* part) {
  ::execl(in_pod::pod_program, in_pod::pod_program, part, nullptr);
  std::perror(in_pod::pod_program);
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string_view part = argc > 1 ? argv[1] : "";
  ::signal(SIGTERM, [](int) { ::_exit(0); });  // process 1 ignores TERM unless it has a handler
  if (part == "--job") {
    const auto until = ::time(nullptr) + 4 * patience_s;
    for (useconds_t pause = 10'000; ::access(in_pod::pod_program, X_OK) != 0 && ::time(nullptr) < until; pause += 1'000)
      ::usleep(pause);
    return become_pod_program(argv[1]);
  }
  if (part == "--await-files") {  // no timeout: this hook is killed when the agent's container ends
    while (::access(in_pod::files_are_there, F_OK) != 0) ::usleep(10'000);
    return 0;
  }
  if (part != "--agent") {
    std::fputs("hansad starts hansa-loader in each pod; don't start it yourself.\n", stderr);
    return 2;
  }
  make_own_folders();
  for (int i = 2; i < argc; ++i) {
    if (!fetch_patiently(argv[i])) return 1;
  }
  return become_pod_program(argv[1]);
}
