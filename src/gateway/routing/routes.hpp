// Which request goes where: one table of method, path and function, and how large a body each takes.
//
// A route's function reads the request, asks the ApiHandler, and responds from whichever thread the answer comes. It
// runs on the gateway's thread and never blocks, unless route_runner.cpp lists it.
// To add a route: its function in routes_*.cpp, one line in routes.cpp, and one in rights.cpp.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/audit.hpp"
#include "hansa/run_files_handler.hpp"
#include "hansa/types/api.hpp"
#include "src/gateway/access/billing_access.hpp"
#include "src/gateway/access/home_access.hpp"
#include "src/gateway/access/page_access.hpp"
#include "src/gateway/access/platform_access.hpp"
#include "src/gateway/access/policy_access.hpp"
#include "src/gateway/callers/sign_ins.hpp"
#include "src/gateway/callers/tokens.hpp"
#include "src/gateway/files/upload_parts.hpp"
#include "src/gateway/http/http.hpp"

namespace hansa {
class ImageAccess;
}

namespace hansa {
class VolumeHandler;
}

namespace hansa::gateway {

struct RouteContext {
  ApiHandler& handler;
  SiteName site;
  StoreId store;
  std::string version;
  std::function<std::string()> own_metrics;
  std::size_t script_bytes_max = 3u << 20;
  std::size_t submissions_per_request_max = 20'000;
  std::size_t array_tasks_max = 100'000;
  std::uint64_t bundle_bytes_max = 0;
  std::uint64_t bundle_files_max = 0;
  PolicyAccess policy = {};
  RunFilesHandler* run_files = nullptr;
  VolumeHandler* volumes = nullptr;
  TokenBook* tokens = nullptr;  // null: this daemon keeps none
  std::function<void(AuditNote)> audit = [](AuditNote) {};
  SettleHome settle_home = {};
  bool withholds_secrets = false;
  bool travel_on_request = false;  // only jobs leave whose users ask for it
  ImageAccess* images = nullptr;   // null: this daemon fetches none
  PageAccess page = {};
  BillingAccess billing = {};
  PlatformAccess platform = {};
  SignIns* sign_ins = nullptr;
  std::size_t request_memory_bytes = 32u << 20;  // see ReadingBudget
  std::shared_ptr<UploadParts> upload_parts = std::make_shared<UploadParts>();
};

// What stood for the {} of a route's path.
using PathArguments = std::vector<std::string>;
using RouteFunction = void (*)(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                               Respond respond);

inline constexpr std::size_t small_body_bytes_max = 64u << 10;
inline constexpr std::size_t bulk_body_bytes_max = 64u << 20;

struct Route {
  std::string_view method;
  std::string_view path;  // "/v1/jobs/{}/why"
  RouteFunction run;
  std::size_t body_bytes_max = small_body_bytes_max;
  bool streams = false;  // /v1/events: the connection becomes an event stream; `run` is not called
};

// Either a route, or what to answer instead.
struct RouteMatch {
  const Route* route = nullptr;
  PathArguments arguments;
  HttpResponse otherwise;
};
RouteMatch find_route(std::string_view method, std::string_view path);

std::span<const Route> all_routes();

void submit_jobs(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_jobs(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void why_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void cancel_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void hold_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void release_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void rerun_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void requeue_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void update_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void read_log(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_outputs(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_chunk(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_run_files(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void read_run_files(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_steps(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void signal_job(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void missing_chunks(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void put_chunk(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_sites(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void forget_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void adopt_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void entrust_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_capacity(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_status(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void drain_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void resume_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void show_federation(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void create_federation(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void join_federation(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void leave_federation(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void invite_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void withdraw_invitation(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void ban_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void evict_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void check_site(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void rotate_key(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_shares(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void test_policy(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void show_policy(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void create_token(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void list_tokens(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void revoke_token(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void act_on_jobs(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_source(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void read_script(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void upload_file(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void download_results(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_page(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_reasons(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_history(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_me(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void begin_session(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void end_session(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void make_code(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void begin_relay(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_version(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_openapi(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_metrics(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_healthz(const RouteContext&, HttpRequest, const PathArguments&, Respond);
void get_readyz(const RouteContext&, HttpRequest, const PathArguments&, Respond);

}  // namespace hansa::gateway
