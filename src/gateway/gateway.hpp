// The gateway: HTTP/1.1 for users, over a Unix socket and, when configured, over TCP, with TLS unless on loopback.
//
// It owns one thread, and workers for long requests (route_runner.hpp). It talks to the daemon only through ApiHandler,
// whose answers may come from any thread, late, or after the gateway has stopped. Whoever connects to the Unix socket
// is who the kernel says (root and the daemon's own user are operators); over TCP whoever holds the site's token is an
// operator, and who holds another is whom that was made for (tokens.hpp).
//
// Everything is bounded: connections in all and by user, header and body sizes, memory held by bodies, the time a slow
// reader or writer may take, event streams and how many events are kept for them.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "hansa/audit.hpp"
#include "hansa/run_files_handler.hpp"
#include "hansa/types/api.hpp"
#include "hansa/types/provisions.hpp"
#include "hansa/types/withholding.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/gateway/access/billing_access.hpp"
#include "src/gateway/access/home_access.hpp"
#include "src/gateway/access/page_access.hpp"
#include "src/gateway/callers/callers.hpp"
#include "src/gateway/site/card_access.hpp"
#include "src/platform/platform_access.hpp"
#include "src/platform/tokens/tokens.hpp"
#include "src/site/config/policy_access.hpp"

namespace hansa {

class PublishedSystems;
class VolumeHandler;

class AdapterHost;
class ImageAccess;
class StreamAccess;

// Connections, streams and memory are what all users may hold together; operators have an eighth more (os/shares.hpp).
struct GatewayLimits {
  std::size_t user_share_percent = 50;  // of what the other users leave
  std::size_t connections_max = 8'192;
  std::size_t anonymous_max = 1'024;         // further connections, over TCP, that have shown no token
  std::size_t streams_max = 2'048;           // of events
  std::size_t prompt_streams_max = 16;       // with more of them, events are sent once a second
  std::size_t stream_bytes_max = 64u << 10;  // about so much is written to a reader at a time
  std::size_t events_kept_max = 4'096;       // for readers that are slow or come back
  std::size_t header_bytes_max = 16u << 10;
  std::size_t body_bytes_total_max = 256u << 20;  // of all requests being read or answered
  std::size_t answer_bytes_total_max = 1u << 30;  // of large answers being written
  std::size_t request_memory_bytes = 32u << 20;   // see ReadingBudget
  std::chrono::milliseconds idle_max{75'000};     // between requests
  std::chrono::milliseconds header_max{10'000};   // from a request's first byte to its last header
  std::chrono::milliseconds body_max{20'000};     // to read or write a body, beside the time its size takes at
  std::size_t body_bytes_per_s_min = 256u << 10;  // this speed
  std::chrono::milliseconds answer_max{360'000};  // by the daemon; a long poll lasts 300 s at most
  std::chrono::milliseconds heartbeat{15'000};    // on silent event streams
};

struct GatewayOptions {
  SiteName site;  // whose jobs "1042" are
  StoreId store;
  std::string version;
  std::string socket_path;      // empty: no Unix socket
  std::string http_address;     // "127.0.0.1:7780", "[::1]:7780"; port 0: any free one; empty: no TCP
  std::string token;            // at least 16 bytes when http_address is set
  std::string tls_certificate;  // PEM files; with them TCP speaks TLS
  std::string tls_key;
  bool serve_http_without_tls = false;  // also on an address that is not loopback
  // A job's script, arguments and environment; whatever is allowed here, what a message can't carry is refused too.
  std::size_t script_bytes_max = 3u << 20;
  std::size_t submissions_per_request_max = 20'000;
  std::size_t array_tasks_max = 100'000;
  std::uint64_t bundle_bytes_max = 10ull << 30;  // told to clients, so that they refuse before they upload
  std::uint64_t folder_bytes_max = 0;
  std::uint64_t bundle_files_max = 20'000;
  GatewayLimits limits;
  PolicyAccess policy = {};
  RunFilesHandler* run_files = nullptr;  // outlives the gateway; null: files at hosts can't be read here
  CardAccess cards = {};
  VolumeHandler* volumes = nullptr;     // outlives the gateway; null: this daemon keeps none
  PublishedSystems* systems = nullptr;  // likewise
  TokenBook* tokens = nullptr;          // outlives the gateway; null: the token above is the only one
  std::function<void(AuditNote)> audit = [](AuditNote) {};
  SettleHome settle_home = {};
  Withholding withholds = Withholding::nothing;
  bool travel_on_request = false;  // only jobs leave whose users ask for it
  bool travel_needs_evidence = false;
  bool travel_checks_misses = false;
  bool joins_only_tables = false;
  const Provider* provider = nullptr;  // null: this site runs no programs
  ImageAccess* images = nullptr;       // null: this daemon fetches none
  PageAccess page = {};
  BillingAccess billing = {};
  PlatformAccess platform = {};
  gateway::CallerRules callers = {};
  std::vector<std::string> http_hosts = {};       // see is_known_host; empty: any
  std::vector<IpRange> trusted_proxies = {};      // see visitor_address
  std::function<bool(pid_t, uid_t)> is_job = {};  // the socket refuses such a peer; empty: none is
  StreamAccess* streams = nullptr;                // outlives the gateway; null: no job can be entered
  AdapterHost* adapters = nullptr;                // null: events are kept in memory only
  std::string events_file = {};
};

class GatewayServer;

class Gateway {
 public:
  // Listens when it returns. `handler` must outlive the gateway. Fails with one sentence when a socket or port is in
  // use, an address is not loopback, or a token is missing; a socket file that a dead daemon left is replaced.
  static Result<std::unique_ptr<Gateway>> listen(GatewayOptions options, ApiHandler& handler);
  // Answers, from the first request on that came since listen(). Once.
  void serve();
  static Result<std::unique_ptr<Gateway>> start(GatewayOptions options, ApiHandler& handler);  // both
  ~Gateway();

  // Closes every connection, ends the thread and removes the socket file; the handler is not called after that. Answers
  // and events that come later are dropped, so that a daemon can stop its gateway before whatever still publishes.
  void stop();

  // Ends a session that was signed out before a restore. Any thread; it waits for the disk.
  Status restore_sign_out(const SignOut& sign_out);

  // To every event stream, and kept for a while for those that come back. Any thread; never blocks.
  void publish(const FederationEvent& event);
  // Answers one whole HTTP request that came by another way. Any thread; the response comes on the gateway's.
  void serve_request(Caller caller, std::string request, std::function<void(std::string)> respond);
  // As in TlsTerminator; they do nothing without TLS. Any thread.
  void use_tls_files(const std::string& certificate, const std::string& key);
  std::optional<SiteProblem> tls_problem();
  // 0 without TCP.
  std::uint16_t tcp_port() const;

 private:
  explicit Gateway(std::shared_ptr<GatewayServer> server);
  std::shared_ptr<GatewayServer> server_;
};

}  // namespace hansa
