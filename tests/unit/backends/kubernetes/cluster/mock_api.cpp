#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

#include <openssl/ssl.h>

#include <csignal>
#include <fstream>
#include <sstream>

#include "src/backends/kubernetes/cluster/yaml_json.hpp"
#include "src/node/channel/tcp.hpp"

namespace hansa::kubernetes {
namespace {

class MockStream {
 public:
  explicit MockStream(int socket) : socket_(socket) {}

  char peek() const {
    char first = 0;
    ::recv(socket_, &first, 1, MSG_PEEK);
    return first;
  }

  // A client may show the server's own certificate.
  bool start_tls(const TestCertificate& own) {
    const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    SSL_CTX_use_certificate_chain_file(context.get(), own.chain.c_str());
    SSL_CTX_use_PrivateKey_file(context.get(), own.key.c_str(), SSL_FILETYPE_PEM);
    SSL_CTX_load_verify_file(context.get(), own.chain.c_str());
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
    tls_.reset(SSL_new(context.get()));
    SSL_set_fd(tls_.get(), socket_);
    return SSL_accept(tls_.get()) == 1;
  }
  bool has_certificate() const { return tls_ && SSL_get0_peer_certificate(tls_.get()) != nullptr; }

  // Fewer at the end.
  std::string read(std::size_t count) {
    std::string bytes;
    char byte = 0;
    while (bytes.size() < count && (tls_ ? SSL_read(tls_.get(), &byte, 1) : ::read(socket_, &byte, 1)) == 1)
      bytes += byte;
    return bytes;
  }
  std::string read_counted() { return read(static_cast<unsigned char>(read(1)[0])); }
  // Empty at the end.
  std::string read_head() {
    std::string head;
    while (!head.ends_with("\r\n\r\n")) {
      const auto more = read(1);
      if (more.empty()) return {};
      head += more;
    }
    return head;
  }

  void write(const std::string& bytes) {
    if (tls_) {
      SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size()));
    } else {
      write_all(socket_, bytes);
    }
  }

 private:
  int socket_;
  std::unique_ptr<SSL, void (*)(SSL*)> tls_{nullptr, SSL_free};
};

// "user:password@host:port"
std::string accept_socks(MockStream& stream) {
  stream.read(1);
  stream.read_counted();
  stream.write({5, 2});
  stream.read(1);
  auto asked = stream.read_counted();
  asked += ":" + stream.read_counted();
  stream.write({1, 0});
  stream.read(4);  // the tests give a name, and no address
  asked += "@" + stream.read_counted();
  const int high = static_cast<unsigned char>(stream.read(1)[0]);
  asked += ":" + std::to_string(high * 256 + static_cast<unsigned char>(stream.read(1)[0]));
  stream.write({5, 0, 0, 1, 127, 0, 0, 1, 0, 1});
  return asked;
}

std::string accept_tunnel(MockStream& stream) {
  if (stream.peek() == 5) return accept_socks(stream);
  if (stream.peek() != 'C') return {};
  auto head = stream.read_head();
  const bool has_login = head.find("Proxy-Authorization") != head.npos;
  stream.write(has_login ? "HTTP/1.1 200 OK\r\n\r\n" : "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
  return head;
}

std::string bytes_of_reply(const MockReply& reply) {
  std::ostringstream out;
  out << "HTTP/1.1 " << reply.status << " Mock\r\nTransfer-Encoding: chunked\r\n" << reply.headers << "\r\n";
  if (!reply.body.empty()) out << std::hex << reply.body.size() << "\r\n" << reply.body << "\r\n";
  if (reply.end == MockReply::whole) out << "0\r\n\r\n";
  return out.str();
}

}  // namespace

std::string MockRequest::header(const std::string& name) const {
  const auto found = head.find("\r\n" + name + ": ");
  if (found == head.npos) return {};
  const auto begin = found + name.size() + 4;
  return head.substr(begin, head.find('\r', begin) - begin);
}

MockApi::MockApi() : listener_(listen_tcp(*parse_tcp_address("127.0.0.1:0"))) {
  TcpAddress bound;
  socklen_t size = sizeof bound;
  ::getsockname(listener_.get(), &bound.any, &size);
  address = "127.0.0.1:" + std::to_string(bound.port());
  acceptor_ = std::thread([this] {
    sigset_t signals;
    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    for (int socket = 0; (socket = ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)) >= 0;) {
      connections_.emplace_back(Fd(socket), std::thread([this, socket, number = connections_.size()] {
                                  serve(socket, number);
                                  ::shutdown(socket, SHUT_RDWR);
                                }));
    }
  });
}

MockApi::~MockApi() {
  ::shutdown(listener_.get(), SHUT_RDWR);
  acceptor_.join();
  for (auto& [socket, thread] : connections_) {
    ::shutdown(socket.get(), SHUT_RDWR);
    thread.join();
  }
}

void MockApi::serve(int socket, std::size_t number) {
  constexpr char tls_handshake = 22;
  MockStream stream(socket);
  MockRequest request{.tunnel = accept_tunnel(stream), .connection = number};
  if (stream.peek() == tls_handshake && !stream.start_tls(certificate)) return;
  request.has_certificate = stream.has_certificate();
  while (!(request.head = stream.read_head()).empty()) {
    std::istringstream(request.head) >> request.method >> request.target;
    request.body = stream.read(std::stoul("0" + request.header("Content-Length")));
    request.at = SteadyClock::now();
    std::unique_lock lock(mutex_);
    requests_.push_back(request);
    const auto reply = handler_(request);
    lock.unlock();
    if (reply.status != 0) stream.write(bytes_of_reply(reply));
    if (reply.end == MockReply::cut) return;
  }
}

void MockApi::answer(std::function<MockReply(const MockRequest&)> handler) {
  const std::lock_guard lock(mutex_);
  handler_ = std::move(handler);
}

void MockApi::answer_in_turn(std::vector<MockReply> replies) {
  answer([all = std::move(replies), turn = std::size_t{0}](const MockRequest&) mutable {
    return all[std::min(turn++, all.size() - 1)];
  });
}

std::vector<MockRequest> MockApi::requests() const {
  const std::lock_guard lock(mutex_);
  return requests_;
}

std::vector<std::string> MockApi::seen(const std::string& name) const {
  std::vector<std::string> values;
  for (const auto& each : requests()) values.push_back(name.empty() ? each.target : each.header(name));
  return values;
}

std::string MockApi::write(const std::string& name, const std::string& text) const {
  const auto path = folder / name;
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path) << text;
  return path;
}

std::string MockApi::write_kubeconfig(const std::string& user, const std::string& cluster) const {
  const auto usual = "server: 'https://" + address + "', certificate-authority: certificate.pem";
  return write("config",
               "contexts: [{name: c, context: {cluster: c, user: u, namespace: hansa}}]\n"
               "users: [{name: u, user: {" +
                   user +
                   "}}]\n"
                   "clusters: [{name: c, cluster: {" +
                   (cluster.empty() ? usual : cluster) + "}}]\n");
}

std::unique_ptr<ApiClient> MockApi::client(const std::string& user, const std::string& cluster) const {
  auto opened = ApiClient::open({.kubeconfig = write_kubeconfig(user, cluster)});
  if (!opened) throw std::runtime_error(opened.error().text);
  return std::move(*opened);
}

MockReply mock_list(const std::vector<Json>& items, const std::string& version, const std::string& next) {
  Json list;
  list["items"] = items;
  list["metadata"] = {{"resourceVersion", version}, {"continue", next}};
  return {.body = list.dump()};
}

MockReply mock_refusal(int status, const std::string& message) {
  return {status, Json{{"kind", "Status"}, {"message", message}}.dump()};
}

Json json_of_yaml(const std::string& text) {
  auto read = parse_yaml(text, Scalars::typed);
  if (!read) throw std::runtime_error(read.error().text + " in " + text);
  return *read;
}

Json mock_node(const std::string& name, const std::string& size, const std::string& labels, const std::string& spec) {
  auto node = json_of_yaml("metadata: {name: " + name +
                           ", labels: {kubernetes.io/arch: amd64, kubernetes.io/os: linux}}\n"
                           "spec: {" +
                           spec +
                           "}\n"
                           "status: {capacity: &size {" +
                           size + "}, allocatable: *size, conditions: [{type: Ready, status: 'True'}]}");
  node["metadata"]["labels"].update(json_of_yaml("{" + labels + "}"));
  return node;
}

Json mock_pod(const std::string& space, const std::string& node, const std::string& requests,
              const std::string& metadata) {
  return json_of_yaml("metadata: {namespace: " + space + ", " + metadata +
                      "}\n"
                      "spec: {nodeName: '" +
                      node + "', containers: [{resources: {requests: {" + requests + "}}}]}");
}

Json mock_quota(const std::string& hard, const std::string& used, const std::string& spec) {
  return json_of_yaml("{metadata: {name: team}, spec: {hard: {" + hard + "}, " + spec + "}, status: {used: {" + used +
                      "}}}");
}

}  // namespace hansa::kubernetes
