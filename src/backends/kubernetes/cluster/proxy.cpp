#include "src/backends/kubernetes/cluster/proxy.hpp"

#include "src/os/base64.hpp"

namespace hansa::kubernetes {
namespace {

// Appends exactly `count` bytes: what follows belongs to the tunnel.
Status receive_exactly(Connection& proxy, std::size_t count, std::string& bytes, const WaitLimit& limit) {
  for (const auto end = bytes.size() + count; bytes.size() < end;) {
    const auto more = proxy.receive(limit, end - bytes.size());
    if (!more) return more.error();
    if (more->empty()) return unreachable("it closed the connection");
    bytes += *more;
  }
  return success();
}

Status open_http_tunnel(Connection& proxy, const std::string& login, const Url& server, const WaitLimit& limit) {
  auto request = "CONNECT " + server.authority() + " HTTP/1.1\r\nHost: " + server.authority() + "\r\n";
  if (!login.empty()) request += "Proxy-Authorization: Basic " + to_base64(login) + "\r\n";
  auto status = proxy.send(request + "\r\n", limit);
  std::string head;
  while (status && !head.ends_with("\r\n\r\n") && head.size() < 8'192) status = receive_exactly(proxy, 1, head, limit);
  if (!status || (head.starts_with("HTTP/1.") && head.find(" 200") == 8)) return status;
  return refusal("it answered '" + head.substr(0, std::min<std::size_t>(head.find('\r'), 100)) + "'");
}

std::string with_length(const std::string& text) {
  return static_cast<char>(text.size()) + text;
}

// The second byte of each answer is the method or the result.
Result<int> ask_socks(Connection& proxy, const std::string& request, const WaitLimit& limit) {
  std::string answer;
  auto status = proxy.send(request, limit);
  if (status) status = receive_exactly(proxy, 2, answer, limit);
  if (!status) return status.error();
  return static_cast<unsigned char>(answer[1]);
}

Status log_in_to_socks(Connection& proxy, const std::string& login, const WaitLimit& limit) {
  constexpr char open = 0, by_password = 2;
  auto answer = ask_socks(proxy, {5, 2, open, by_password}, limit);
  if (answer && *answer == by_password) {
    const auto colon = std::min(login.find(':'), login.size());
    const auto password = login.substr(std::min(colon + 1, login.size()));
    answer = ask_socks(proxy, '\1' + with_length(login.substr(0, colon)) + with_length(password), limit);
  }
  if (!answer) return answer.error();
  return *answer == 0 ? success() : refusal("it refused the login");
}

Status open_socks_tunnel(Connection& proxy, const std::string& login, const Url& server, const WaitLimit& limit) {
  if (auto entered = log_in_to_socks(proxy, login, limit); !entered) return entered;
  const int port = std::stoi(server.port);
  const auto answer = ask_socks(
      proxy,
      std::string{5, 1, 0, 3} + with_length(server.host) + static_cast<char>(port >> 8) + static_cast<char>(port),
      limit);
  if (!answer) return answer.error();
  if (*answer != 0) return unreachable("it can't reach the server (SOCKS code " + std::to_string(*answer) + ")");
  std::string bound;  // a reserved byte, the type of the proxy's address, and that address's first byte
  if (auto read = receive_exactly(proxy, 3, bound, limit); !read) return read;
  const std::size_t rest = bound[1] == 1 ? 3 : bound[1] == 4 ? 15 : static_cast<unsigned char>(bound[2]);
  return receive_exactly(proxy, rest + 2, bound, limit);
}

}  // namespace

Result<Connection> dial_through(const Url& proxy, const Url& server, const WaitLimit& limit) {
  auto connection = Connection::dial(proxy, limit);
  const auto open = proxy.scheme == "http" ? open_http_tunnel : open_socks_tunnel;
  const auto opened = connection ? open(*connection, proxy.login, server, limit) : connection.error();
  if (!opened) return Error{opened.error().kind, "the proxy " + proxy.authority() + ": " + opened.error().text};
  return connection;
}

}  // namespace hansa::kubernetes
