#include "src/backends/kubernetes/cluster/connection.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "src/backends/kubernetes/cluster/transfer_problem.hpp"
#include "src/base/os/system_authorities.hpp"

namespace hansa::kubernetes {
namespace {

// A watch may be silent for a minute, so TCP keepalive is used to detect a dead peer within 15 s.
curl_socket_t open_probed_socket(void*, curlsocktype, curl_sockaddr* to) {
  const int socket = ::socket(to->family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const auto set = [&](int level, int name, int value) { ::setsockopt(socket, level, name, &value, sizeof value); };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 6);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 3);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
  return socket;
}

// A libcurl callback that finds this machine's address on the route to `to`. It returns no socket, so nothing is sent.
curl_socket_t note_own_address(void* result, curlsocktype, curl_sockaddr* to) {
  auto& address = *static_cast<std::string*>(result);
  const Fd socket(::socket(to->family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_storage storage{};
  auto* own = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  char text[NI_MAXHOST];
  if (address.empty() && ::connect(socket.get(), &to->addr, to->addrlen) == 0 &&
      ::getsockname(socket.get(), own, &size) == 0 &&
      ::getnameinfo(own, size, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0)
    address = text;
  return CURL_SOCKET_BAD;
}

class Transfer {
 public:
  explicit Transfer(CURLM* multi) : multi_(multi) {
    set(CURLOPT_PROXY, "");  // ignore the proxy variables of the environment
    set(CURLOPT_NOPROXY, "");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_QUICK_EXIT, 1L);  // ending a transfer does not wait for a DNS lookup
    set(CURLOPT_CONNECTTIMEOUT, long{connect_time_max.count()});
    libcurl().multi_add_handle(multi_, handle());
  }

  CURL* handle() const { return handle_.get(); }
  template <class Value>
  void set(CURLoption option, Value value) {
    libcurl().easy_setopt(handle(), option, value);
  }
  void set_text(CURLoption option, const std::string& text) { set(option, text.c_str()); }
  void set_pem(CURLoption option, std::string pem) {
    curl_blob blob{pem.data(), pem.size(), CURL_BLOB_COPY};
    if (!pem.empty()) set(option, &blob);
  }
  void set_lines(CURLoption option, const std::vector<std::string>& lines) {
    curl_slist* list = nullptr;
    for (const auto& line : lines) list = libcurl().slist_append(list, line.c_str());
    set(option, lists_.emplace_back(list, libcurl().slist_free_all).get());
  }

  std::optional<CURLcode> step(const WaitLimit& limit) {
    std::vector<curl_waitfd> stops;
    for (const auto* stop : limit.stops) stops.push_back({stop->fd(), CURL_WAIT_POLLIN, 0});
    int count = 0;
    if (libcurl().multi_poll(multi_, stops.data(), static_cast<unsigned>(stops.size()), limit.poll_ms(), nullptr) !=
            CURLM_OK ||
        libcurl().multi_perform(multi_, &count) != CURLM_OK)
      return CURLE_FAILED_INIT;
    const auto* end = libcurl().multi_info_read(multi_, &count);
    return end != nullptr ? std::optional(end->data.result) : std::nullopt;
  }

 private:
  CURLM* multi_;
  std::vector<std::shared_ptr<curl_slist>> lists_;
  std::unique_ptr<CURL, void (*)(CURL*)> handle_{libcurl().easy_init(), libcurl().easy_cleanup};
};

void set_proxy(Transfer& transfer, const Url& proxy) {
  auto login = query_escaped(proxy.login);
  if (const auto colon = login.find("%3A"); colon != login.npos) login.replace(colon, 3, ":");
  if (!login.empty()) login += '@';
  transfer.set_text(CURLOPT_PROXY, (proxy.scheme == "http" ? "http://" : "socks5h://") + login + proxy.authority());
  transfer.set(CURLOPT_HTTPPROXYTUNNEL, 1L);
  transfer.set(CURLOPT_SOCKS5_AUTH, CURLAUTH_BASIC);
}

// libcurl verifies the host in the URL, so the URL gets tls-server-name, and CURLOPT_CONNECT_TO the real server.
void set_route(Transfer& transfer, const ClusterAccess& access, const std::string& target) {
  auto named = access.server;
  if (!access.tls_name.empty()) named.host = access.tls_name;
  transfer.set_text(CURLOPT_URL, named.scheme + "://" + named.authority());
  transfer.set_text(CURLOPT_REQUEST_TARGET, named.path + target);
  transfer.set_lines(CURLOPT_CONNECT_TO, {"::" + access.server.authority()});
  transfer.set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  transfer.set(CURLOPT_OPENSOCKETFUNCTION, open_probed_socket);
  if (access.proxy) set_proxy(transfer, *access.proxy);
}

void set_tls(Transfer& transfer, const Login& login) {
  const bool verifies = !login.access.skips_verification, trusts_machine = verifies && login.access.authority.empty();
  transfer.set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
  transfer.set(CURLOPT_SSL_VERIFYPEER, verifies ? 1L : 0L);
  transfer.set(CURLOPT_SSL_VERIFYHOST, verifies ? 2L : 0L);
  const char* const file = system_authorities();
  const char* const folder = trusts_machine ? std::getenv("SSL_CERT_DIR") : nullptr;
  transfer.set(CURLOPT_CAINFO, trusts_machine && ::access(file, R_OK) == 0 ? file : nullptr);
  if (!trusts_machine || folder != nullptr) transfer.set(CURLOPT_CAPATH, folder);
  if (verifies) transfer.set_pem(CURLOPT_CAINFO_BLOB, login.access.authority);
  transfer.set_pem(CURLOPT_SSLCERT_BLOB, login.credentials.certificate);
  transfer.set_pem(CURLOPT_SSLKEY_BLOB, login.credentials.key);
}

// A header without a value, such as "Expect:", keeps libcurl from sending its own.
void set_request(Transfer& transfer, const ApiRequest& request, const Login& login) {
  const auto& server = login.access.server;
  auto host = server.authority();
  if (server.scheme == "https" && server.port == "443") host.resize(host.rfind(':'));  // gateways route by "Host"
  const std::string type = request.method == "PATCH" ? "application/merge-patch+json" : "application/json";
  auto lines = login.access.impersonation;
  lines.insert(lines.end(), {"Host: " + host, "User-Agent: hansad", "Accept: application/json",
                             "Expect:", "Authorization: " + login.credentials.authorization,
                             "Content-Type: " + (request.body.empty() ? "" : type)});
  transfer.set_lines(CURLOPT_HTTPHEADER, lines);
  transfer.set_text(CURLOPT_CUSTOMREQUEST, request.method);
  if (request.method != "GET") transfer.set(CURLOPT_POSTFIELDS, request.body.c_str());
}

Result<bool> hand_over_events(std::string& body, const std::function<bool(Json)>& on_event) {
  std::size_t begin = 0;
  for (auto end = body.find('\n'); end != std::string::npos; begin = end + 1, end = body.find('\n', begin)) {
    auto event = Json::parse(std::string_view(body).substr(begin, end - begin), nullptr, false);
    if (!event.is_object()) return corrupt("an event of a watch is not JSON");
    if (!on_event(std::move(event))) return false;
  }
  body.erase(0, begin);
  return true;
}

struct Progress {
  const ApiRequest& request;
  TransferTrace trace = {};
  HttpResponse response = {};

  void listen_to(Transfer& transfer) {
    transfer.set(CURLOPT_ERRORBUFFER, trace.detail);
    transfer.set(CURLOPT_PREREQFUNCTION, before_sending);
    transfer.set(CURLOPT_HEADERFUNCTION, take_header);
    transfer.set(CURLOPT_WRITEFUNCTION, take_body);
    for (const auto option : {CURLOPT_PREREQDATA, CURLOPT_HEADERDATA, CURLOPT_WRITEDATA}) transfer.set(option, this);
  }

  // libcurl resends any request when a reused connection ends without an answer. That is safe only for a GET.
  static int before_sending(void* self, char*, char*, int, int) {
    auto& own = *static_cast<Progress*>(self);
    const bool is_repeated = std::exchange(own.trace.was_sent, true);
    return is_repeated && own.request.method != "GET" ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
  }

  static std::size_t take_header(char* bytes, std::size_t, std::size_t size, void* self) {
    auto& seen = static_cast<Progress*>(self)->trace;
    const std::string_view line(bytes, std::min<std::size_t>(size, 100));
    if (!seen.was_sent && seen.proxy_answer.empty()) seen.proxy_answer = line.substr(0, line.find_first_of("\r\n"));
    return size;
  }

  static std::size_t take_body(char* bytes, std::size_t, std::size_t size, void* self) {
    static_cast<Progress*>(self)->response.body.append(bytes, size);
    return size;
  }

  Result<bool> digest(CURL* transfer) {
    const int before =
        std::exchange(response.status, static_cast<int>(transfer_fact(transfer, CURLINFO_RESPONSE_CODE)));
    response.retry_after_s = transfer_fact<curl_off_t>(transfer, CURLINFO_RETRY_AFTER);
    if (response.body.size() + transfer_fact(transfer, CURLINFO_HEADER_SIZE) > 128u << 20)
      return corrupt("its answer is larger than 128 MiB");
    if (request.on_event == nullptr || response.status != 200) return true;
    if (before != 200) (*request.on_event)(nullptr);
    return hand_over_events(response.body, *request.on_event);
  }
};

}  // namespace

Connection::Connection() : multi_(libcurl().multi_init(), libcurl().multi_cleanup) {}

Result<HttpResponse> Connection::exchange(const ApiRequest& request, const Login& login) {
  Progress progress{request};
  Transfer transfer(multi_.get());
  set_route(transfer, login.access, request.target);
  set_tls(transfer, login);
  set_request(transfer, request, login);
  progress.listen_to(transfer);
  socket_ = -1;
  const auto head_limit = request.limit.at_most(call_time_max);
  while (true) {
    const auto& limit = progress.response.status == 0 ? head_limit : request.limit;
    if (const auto open = limit.check(); !open) return open.error();
    const auto end = transfer.step(limit);
    const auto goes_on = progress.digest(transfer.handle());
    if (!goes_on) return goes_on.error();
    if (end == CURLE_OK) socket_ = transfer_fact<curl_socket_t>(transfer.handle(), CURLINFO_ACTIVESOCKET);
    if (end == CURLE_OK || !*goes_on) return std::move(progress.response);
    if (end) return transfer_problem(transfer.handle(), *end, progress.trace, login.access);
  }
}

bool Connection::is_quiet() const {
  pollfd watched{.fd = socket_, .events = POLLIN, .revents = 0};
  return socket_ >= 0 && ::poll(&watched, 1, 0) == 0;
}

std::string address_towards(const Url& to, const WaitLimit& limit) {
  std::string address;
  const std::shared_ptr<CURLM> multi(libcurl().multi_init(), libcurl().multi_cleanup);
  Transfer transfer(multi.get());
  transfer.set_text(CURLOPT_URL, "http://" + to.authority());
  transfer.set(CURLOPT_OPENSOCKETFUNCTION, note_own_address);
  transfer.set(CURLOPT_OPENSOCKETDATA, &address);
  for (bool is_over = false; !is_over && address.empty() && limit.check();) is_over = transfer.step(limit).has_value();
  return address;
}

}  // namespace hansa::kubernetes
