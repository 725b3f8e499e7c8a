// Which request goes where: one table of routes, which the build makes of docs/api/openapi.json.
//
// A route's function reads the request, asks the ApiHandler, and responds from whichever thread the answer comes.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/audit.hpp"
#include "hansa/run_files_handler.hpp"
#include "hansa/types/api.hpp"
#include "hansa/types/provisions.hpp"
#include "hansa/types/withholding.hpp"
#include "src/gateway/access/billing_access.hpp"
#include "src/gateway/access/home_access.hpp"
#include "src/gateway/access/page_access.hpp"
#include "src/gateway/callers/sign_ins.hpp"
#include "src/gateway/files/upload_parts.hpp"
#include "src/gateway/http/http.hpp"
#include "src/gateway/site/card_access.hpp"
#include "src/platform/platform_access.hpp"
#include "src/platform/tokens/tokens.hpp"
#include "src/site/config/policy_access.hpp"

namespace hansa {
class ImageAccess;
class PublishedSystems;
class StreamAccess;
}  // namespace hansa

namespace hansa {
class VolumeHandler;
}

namespace hansa::gateway {

class AppOrigins;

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
  std::uint64_t folder_bytes_max = 0;
  std::uint64_t bundle_files_max = 0;
  PolicyAccess policy = {};
  RunFilesHandler* run_files = nullptr;
  CardAccess cards = {};
  VolumeHandler* volumes = nullptr;
  PublishedSystems* systems = nullptr;  // null: this daemon keeps none
  TokenBook* tokens = nullptr;          // null: this daemon keeps none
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
  SignIns* sign_ins = nullptr;
  AppOrigins* apps = nullptr;
  StreamAccess* streams = nullptr;
  std::size_t request_memory_bytes = 32u << 20;  // see ReadingBudget
  std::shared_ptr<UploadParts> upload_parts = std::make_shared<UploadParts>();
};

// What stood for the {} of a route's path.
using PathArguments = std::vector<std::string>;
using RouteFunction = void(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                           Respond respond);

inline constexpr std::size_t small_body_bytes_max = 64u << 10;
inline constexpr std::size_t bulk_body_bytes_max = 64u << 20;

// The kinds of callers (docs/operators/rights.md), a bit each.
namespace who {
using Kinds = unsigned;
inline constexpr Kinds operator_ = 1U << 0;
inline constexpr Kinds user = 1U << 1;  // at the socket
inline constexpr Kinds token_with_account = 1U << 2;
inline constexpr Kinds token_without_account = 1U << 3;
inline constexpr Kinds reader = 1U << 4;
inline constexpr Kinds job_at_home = 1U << 5;    // or at a trusted host
inline constexpr Kinds job_elsewhere = 1U << 6;  // or submitted from there
inline constexpr Kinds anonymous = 1U << 7;      // over TCP, without a token
inline constexpr Kinds newcomer = 1U << 8;       // signed in to the platform, without an approved organisation
inline constexpr Kinds member = 1U << 9;
inline constexpr Kinds administrator = 1U << 10;
}  // namespace who

enum class Runs : std::uint8_t {
  at_once,              // on the gateway's thread, and never blocks; route_runner.cpp excepts the routes of volumes
  on_worker,            // may block, and uses only what is safe on any thread
  on_worker_with_json,  // the same, once its body has passed the ReadingBudget
  as_stream,            // the connection becomes an event stream; there is no function
};

struct Route {
  std::string_view method;
  std::string_view path;  // "/v1/jobs/{}/why"
  RouteFunction* run;
  who::Kinds allowed = 0;
  std::string_view act = {};    // completes "only an operator may …"
  bool audits_refusal = false;  // which then has the status 409, as released
  std::size_t body_bytes_max = small_body_bytes_max;
  Runs runs = Runs::at_once;
};

// Either a route, or what to answer instead.
struct RouteMatch {
  const Route* route = nullptr;
  PathArguments arguments;
  HttpResponse otherwise;
};
RouteMatch find_route(std::string_view method, std::string_view path);

std::span<const Route> all_routes();

// The routes that other code names. The table declares all others itself.
RouteFunction submit_jobs, open_stream, submit_template, act_on_jobs, cancel_job, cancel_jobs, hold_job, begin_session,
    begin_relay, get_metrics, start_machine;

// The first job in a body for POST /v1/jobs, after all checks of that route. It may wait for an image.
Result<Submission> read_submission(const RouteContext& context, const HttpRequest& request);

}  // namespace hansa::gateway
