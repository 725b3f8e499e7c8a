#include "src/backends/kubernetes/cluster/connection.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <array>
#include <cstring>
#include <thread>

namespace hansa::kubernetes {
namespace {

struct NameLookup {
  StopFlag done;
  int error = 0;
  addrinfo* found = nullptr;

  void run(const Url& url, int flags) {
    const addrinfo wanted{.ai_flags = flags | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
    error = ::getaddrinfo(url.host.c_str(), url.port.c_str(), &wanted, &found);
  }
  ~NameLookup() {
    if (found != nullptr) ::freeaddrinfo(found);
  }
};

// getaddrinfo can't be interrupted, so a name is resolved in a thread that may be left behind.
Result<std::shared_ptr<NameLookup>> look_up(const Url& url, const WaitLimit& limit) {
  auto lookup = std::make_shared<NameLookup>();
  lookup->run(url, AI_NUMERICHOST);
  if (lookup->error == 0) return lookup;
  std::thread([lookup, url] {
    lookup->run(url, 0);
    lookup->done.raise();
  }).detach();
  if (!limit.wait_for(lookup->done.fd(), POLLIN) || !lookup->done.is_raised())
    return unreachable("its name was not resolved in time");
  if (lookup->error != 0) return unreachable(::gai_strerror(lookup->error));
  return lookup;
}

// A watch may be silent for a minute. Probes find a dead peer within 15 s.
void set_socket_options(int socket) {
  const auto set = [&](int level, int name, int value) { ::setsockopt(socket, level, name, &value, sizeof value); };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 6);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 3);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

Result<Fd> connect_to(const addrinfo& address, const WaitLimit& limit) {
  Fd socket(::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.valid() || (::connect(socket.get(), address.ai_addr, address.ai_addrlen) != 0 && errno != EINPROGRESS))
    return unreachable(std::strerror(errno));
  if (const auto waited = limit.wait_for(socket.get(), POLLOUT); !waited) return waited.error();
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0) return unreachable(std::strerror(error));
  set_socket_options(socket.get());
  return socket;
}

std::string why_not_trusted(long verified, const std::string& name) {
  if (verified == X509_V_ERR_HOSTNAME_MISMATCH || verified == X509_V_ERR_IP_ADDRESS_MISMATCH)
    return "its certificate is not for " + name + "; check server or tls-server-name in the kubeconfig";
  return std::string("its certificate is not trusted: ") + X509_verify_cert_error_string(verified) +
         "; check certificate-authority in the kubeconfig";
}

}  // namespace

Result<Connection> Connection::dial(const Url& to, const WaitLimit& limit) {
  const auto lookup = look_up(to, limit);
  if (!lookup) return lookup.error();
  Error last;
  for (const auto* each = (*lookup)->found; each != nullptr; each = each->ai_next) {
    auto socket = connect_to(*each, limit.at_most(std::chrono::seconds(each->ai_next != nullptr ? 3 : 10)));
    if (socket) return Connection(std::move(*socket));
    last = socket.error();
  }
  return last;
}

Status Connection::send_plain(std::string_view bytes, const WaitLimit& limit) {
  while (!bytes.empty()) {
    if (auto waited = limit.wait_for(socket_.get(), POLLOUT); !waited) return waited;
    const auto sent = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return unreachable(std::strerror(errno));
    if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return success();
}

Result<std::string> Connection::receive_plain(const WaitLimit& limit, std::size_t bytes_max) {
  std::string bytes(bytes_max, '\0');
  while (true) {
    if (const auto waited = limit.wait_for(socket_.get(), POLLIN); !waited) return waited.error();
    const auto count = ::recv(socket_.get(), bytes.data(), bytes.size(), 0);
    if (count >= 0) return bytes.substr(0, static_cast<std::size_t>(count));
    if (errno != EAGAIN && errno != EINTR) return unreachable(std::strerror(errno));
  }
}

// OpenSSL works on buffers in memory: its own socket calls would raise SIGPIPE. The result is 0 at the stream's end.
template <class Step>
Result<int> Connection::run_tls(Step step, const WaitLimit& limit) {
  while (true) {
    ERR_clear_error();
    const int result = step();
    const int error = SSL_get_error(tls_.get(), result);
    if (error == SSL_ERROR_ZERO_RETURN) return 0;
    if (result <= 0 && error != SSL_ERROR_WANT_READ) return unreachable("TLS failed: " + tls_error_text());
    std::string out(BIO_ctrl_pending(SSL_get_wbio(tls_.get())), '\0');
    BIO_read(SSL_get_wbio(tls_.get()), out.data(), static_cast<int>(out.size()));
    if (const auto sent = send_plain(out, limit); !sent) return sent.error();
    if (result > 0) return result;
    const auto in = receive_plain(limit, 65'536);
    if (!in) return in.error();
    if (in->empty()) return 0;
    BIO_write(SSL_get_rbio(tls_.get()), in->data(), static_cast<int>(in->size()));
  }
}

Status Connection::start_tls(const TlsContext& context, const std::string& name, const WaitLimit& limit) {
  tls_.reset(SSL_new(context.get()), SSL_free);
  if (!tls_) return internal_error("TLS can't be set up: " + tls_error_text());
  SSL_set_bio(tls_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls_.get()), name.c_str()) != 1) {
    if (SSL_set1_host(tls_.get(), name.c_str()) != 1) return usage_error("tls-server-name is no host name");
    SSL_set_tlsext_host_name(tls_.get(), name.c_str());
  }
  const auto shaken = run_tls([&] { return SSL_connect(tls_.get()); }, limit);
  if (shaken && *shaken > 0) return success();
  const auto verified = SSL_get_verify_result(tls_.get());
  if (verified != X509_V_OK && SSL_get_verify_mode(tls_.get()) != SSL_VERIFY_NONE)
    return refusal(why_not_trusted(verified, name));
  return shaken ? unreachable("it closed the connection during the TLS handshake") : shaken.error();
}

Status Connection::send(std::string_view bytes, const WaitLimit& limit) {
  if (!tls_) return send_plain(bytes, limit);
  const auto sent = run_tls([&] { return SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size())); }, limit);
  return sent ? success() : sent.error();
}

Result<std::string> Connection::receive(const WaitLimit& limit, std::size_t bytes_max) {
  if (!tls_) return receive_plain(limit, bytes_max);
  std::string bytes(bytes_max, '\0');
  const auto count = run_tls([&] { return SSL_read(tls_.get(), bytes.data(), static_cast<int>(bytes.size())); }, limit);
  if (!count) return count.error();
  bytes.resize(static_cast<std::size_t>(*count));
  return bytes;
}

bool Connection::is_quiet() const {
  pollfd watched{.fd = socket_.get(), .events = POLLIN, .revents = 0};
  return ::poll(&watched, 1, 0) == 0;
}

std::string address_towards(const Url& to, const WaitLimit& limit) {
  const auto lookup = look_up(to, limit);
  for (const auto* each = lookup ? (*lookup)->found : nullptr; each != nullptr; each = each->ai_next) {
    const Fd socket(::socket(each->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    sockaddr_storage storage{};
    auto* own = reinterpret_cast<sockaddr*>(&storage);
    socklen_t size = sizeof storage;
    std::array<char, NI_MAXHOST> text{};
    if (::connect(socket.get(), each->ai_addr, each->ai_addrlen) == 0 && ::getsockname(socket.get(), own, &size) == 0 &&
        ::getnameinfo(own, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) == 0)
      return text.data();
  }
  return {};
}

}  // namespace hansa::kubernetes
