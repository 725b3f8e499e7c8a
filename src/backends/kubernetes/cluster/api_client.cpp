#include "src/backends/kubernetes/cluster/api_client.hpp"

#include "hansa/types/utf8.hpp"
#include "src/backends/kubernetes/cluster/connection.hpp"
#include "src/backends/kubernetes/cluster/libcurl.hpp"

namespace hansa::kubernetes {
namespace {

// An idle connection is not reused after this time, because load balancers drop those silently.
constexpr auto idle_time_max = std::chrono::seconds(30);
constexpr std::size_t idle_connections_max = 8;
constexpr int unauthorized = 401, too_many_requests = 429;

// Quotes the first line of a plain-text body: gateways, and TLS ports that get plain HTTP, explain their errors there.
std::string problem_without_message(const HttpResponse& response) {
  const auto line = cut_to_bytes(response.body, std::min<std::size_t>(response.body.find_first_of("\r\n"), 200));
  const bool is_text =
      !line.empty() && std::ranges::all_of(line, [](char c) { return c >= ' ' && c <= '~' && c != '<'; });
  return "the API server answered with status " + std::to_string(response.status) + (is_text ? ": " + line : "");
}

ApiReply reply_of(const HttpResponse& response, bool is_watch) {
  ApiReply reply{.status = response.status, .body = Json::parse(response.body, nullptr, false)};
  if (reply.body.is_discarded()) reply.body = nullptr;
  if (reply.ok() && reply.body.is_null() && !response.body.empty() && !is_watch)
    return {.problem = "the API server's answer is not JSON; check server in the kubeconfig"};
  if (reply.ok()) return reply;
  reply.problem = string_at(reply.body, {"message"});
  if (reply.problem.empty()) reply.problem = problem_without_message(response);
  if (reply.status == unauthorized) reply.problem += ": the login is refused; renew its token or certificate";
  return reply;
}

}  // namespace

struct ApiClient::Parts {
  struct Idle {
    Connection connection;
    SharedLogin login;
    SteadyClock::time_point since;
  };

  Parts(const std::string& kubeconfig, const ClusterAccess& access, std::string name)
      : namespace_name(std::move(name)), first_hop(access.proxy.value_or(access.server)), logins(kubeconfig, access) {}

  WaitLimit limit_of(Duration time, const StopFlag* other = nullptr) const {
    return {SteadyClock::now() + time, {&stop, other != nullptr ? other : &stop}};
  }

  ApiReply perform(const ApiRequest& request) {
    SharedLogin refused;
    ApiReply reply;
    while (wait_for_turn(request.limit)) {
      const auto login = logins.current(request.limit.at_most(call_time_max), refused);
      if (!login) return {.status = reply.status, .problem = login.error().text};
      if (*login == refused && reply.status == unauthorized) return reply;
      reply = attempt(request, *login);
      if (reply.status == unauthorized && !refused) {
        refused = *login;
      } else if (reply.status != too_many_requests) {
        return reply;
      }
    }
    if (const auto open = request.limit.check(); !open && reply.status == 0) return {.problem = open.error().text};
    if (reply.status != 0) return reply;
    return {.status = too_many_requests, .problem = "the API server asks for fewer requests"};
  }

  // Sleeps until the pause after a 429 is over. Returns false if `limit` comes first.
  bool wait_for_turn(const WaitLimit& limit) {
    std::unique_lock lock(mutex);
    const auto end = held_until;
    lock.unlock();
    return end < limit.deadline && limit.sleep_until(end);
  }

  ApiReply attempt(const ApiRequest& request, const SharedLogin& login) {
    auto connection = idle_or_new(login);
    const auto response = connection.exchange(request, *login);
    if (!response)
      return {.problem = "the API server " + login->access.server.authority() + ": " + response.error().text};
    const std::lock_guard lock(mutex);
    note_pace(*response);
    if (connection.is_quiet() && idle.size() < idle_connections_max)
      idle.push_back({std::move(connection), login, SteadyClock::now()});
    return reply_of(*response, request.on_event != nullptr);
  }

  Connection idle_or_new(const SharedLogin& login) {
    const std::lock_guard lock(mutex);
    std::erase_if(idle, [&](const Idle& each) {
      return each.login != login || SteadyClock::now() - each.since > idle_time_max || !each.connection.is_quiet();
    });
    if (idle.empty()) return {};
    auto connection = std::move(idle.back().connection);
    idle.pop_back();
    return connection;
  }

  // After a 429, pauses for Retry-After (ten minutes at most), or for an exponential backoff if that is longer.
  void note_pace(const HttpResponse& response) {
    refusals = response.status == too_many_requests ? std::min(refusals + 1, 7) : 0;
    if (refusals == 0) return;
    const auto asked_s = static_cast<int>(std::clamp<std::int64_t>(response.retry_after_s, 0, 600));
    const std::chrono::milliseconds pause(std::max(asked_s * 1'000, 125 << refusals));
    held_until = std::max(held_until, SteadyClock::now() + pause);
  }

  const std::string namespace_name;
  const Url first_hop;
  LoginSource logins;
  StopFlag stop;

  std::mutex mutex;  // guards the members below
  std::vector<Idle> idle;
  SteadyClock::time_point held_until;
  int refusals = 0;
};

Result<std::unique_ptr<ApiClient>> ApiClient::open(const KubernetesSettings& settings) {
  if (!libcurl().is_usable) return refusal("Kubernetes needs libcurl 7.87 or later: install libcurl4");
  const auto access = read_access(settings.kubeconfig, settings.context);
  if (!access) return access.error();
  if (const auto tls = check_certificates(*access, access->credentials); !tls) return tls.error();
  auto name = settings.namespace_name.empty() ? access->namespace_name : settings.namespace_name;
  if (name.empty()) name = "default";
  if (!is_namespace_name(name)) return usage_error("'" + name + "' is no name of a namespace");
  return std::unique_ptr<ApiClient>(new ApiClient(std::make_unique<Parts>(settings.kubeconfig, *access, name)));
}

ApiClient::ApiClient(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
ApiClient::~ApiClient() = default;

ApiReply ApiClient::call(const std::string& method, const std::string& target, const Json& body) {
  return parts_->perform({method, target, body.is_null() ? "" : dumped(body), parts_->limit_of(call_time_max)});
}

ApiReply ApiClient::get(const std::string& target, const StopFlag& stop) {
  return parts_->perform({"GET", target, "", parts_->limit_of(call_time_max, &stop)});
}

ApiReply ApiClient::watch(const std::string& target, Duration time_max, const StopFlag& stop,
                          const std::function<bool(Json)>& on_event) {
  return parts_->perform({"GET", target, "", parts_->limit_of(time_max, &stop), &on_event});
}

const std::string& ApiClient::namespace_name() const {
  return parts_->namespace_name;
}

std::string ApiClient::path_of(const std::string& resource) const {
  return "/api/v1/namespaces/" + parts_->namespace_name + "/" + resource;
}

std::string ApiClient::local_address() const {
  return address_towards(parts_->first_hop, parts_->limit_of(connect_time_max));
}

void ApiClient::stop() {
  parts_->stop.raise();
}

}  // namespace hansa::kubernetes
