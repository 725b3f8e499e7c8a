#include "src/gateway/routing/routes.hpp"

#include <algorithm>

#include "src/gateway/files/routes_volumes.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/gateway/jobs/routes_templates.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "src/gateway/money/routes_money.hpp"
#include "src/gateway/people/routes_organisations.hpp"
#include "src/gateway/people/routes_sign_in.hpp"
#include "src/gateway/site/routes_console.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t policy_body_bytes_max = 2u << 20;
constexpr std::size_t hashes_body_bytes_max = 8u << 20;
constexpr std::size_t chunk_body_bytes_max = 6u << 20;  // 4 MiB that don't compress, and zstd's frame

const Route routes[] = {
    {"POST", "/v1/jobs", submit_jobs, bulk_body_bytes_max},
    {"GET", "/v1/jobs", list_jobs},
    {"POST", "/v1/jobs/actions", act_on_jobs},
    {"GET", "/v1/jobs/{}", get_job},
    {"GET", "/v1/jobs/{}/source", get_source},
    {"GET", "/v1/jobs/{}/download", download_results},
    {"GET", "/v1/jobs/{}/why", why_job},
    {"POST", "/v1/jobs/{}/cancel", cancel_job},
    {"POST", "/v1/jobs/{}/hold", hold_job},
    {"POST", "/v1/jobs/{}/release", release_job},
    {"POST", "/v1/jobs/{}/rerun", rerun_job},
    {"POST", "/v1/jobs/{}/requeue", requeue_job},
    {"POST", "/v1/jobs/{}/update", update_job},
    {"POST", "/v1/jobs/{}/signal", signal_job},
    {"GET", "/v1/jobs/{}/steps", list_steps},
    {"GET", "/v1/jobs/{}/logs", read_log},
    {"GET", "/v1/jobs/{}/outputs", get_outputs},
    {"GET", "/v1/jobs/{}/chunks/{}", get_chunk},
    {"GET", "/v1/jobs/{}/files", list_run_files},
    {"GET", "/v1/jobs/{}/files/content", read_run_files},
    {"POST", "/v1/chunks/missing", missing_chunks, hashes_body_bytes_max},
    {"PUT", "/v1/chunks/{}", put_chunk, chunk_body_bytes_max},
    {"POST", "/v1/files", upload_file, bulk_body_bytes_max},
    {"GET", "/v1/volumes", get_volume_quota},
    {"POST", "/v1/volumes/chunks/missing", missing_volume_chunks},
    {"PUT", "/v1/volumes/chunks/{}", put_volume_chunk, chunk_body_bytes_max},
    {"GET", "/v1/volumes/{}", get_or_put_volume},
    {"PUT", "/v1/volumes/{}", get_or_put_volume},
    {"GET", "/v1/datasets", list_datasets},
    {"POST", "/v1/datasets", add_dataset},
    {"DELETE", "/v1/datasets/{}", remove_dataset},
    {"PUT", "/v1/datasets/{}/files", put_dataset_file, bulk_body_bytes_max},
    {"POST", "/v1/datasets/{}/copy", copy_dataset},
    {"GET", "/v1/uploads", list_uploads},
    {"PUT", "/v1/uploads/{}/pieces", put_upload_pieces, chunk_body_bytes_max},
    {"POST", "/v1/uploads/{}/finish", finish_upload},
    {"DELETE", "/v1/uploads/{}", discard_upload},
    {"GET", "/v1/templates", list_templates},
    {"POST", "/v1/templates/{}/jobs", submit_template},
    {"POST", "/v1/scripts", read_script, chunk_body_bytes_max},
    {"GET", "/v1/history", get_history},
    {"GET", "/v1/audit", get_audit},
    {"GET", "/v1/sites", list_sites},
    {"POST", "/v1/sites/{}/forget", forget_site},
    {"POST", "/v1/sites/{}/adopt", adopt_site},
    {"POST", "/v1/sites/{}/entrust", entrust_site},
    {"GET", "/v1/capacity", list_capacity},
    {"GET", "/v1/status", get_status},
    {"POST", "/v1/site/drain", drain_site},
    {"POST", "/v1/site/resume", resume_site},
    {"POST", "/v1/site/rotate-key", rotate_key},
    {"GET", "/v1/federation", show_federation},
    {"POST", "/v1/federation", create_federation},
    {"POST", "/v1/federation/join", join_federation},
    {"POST", "/v1/federation/leave", leave_federation},
    {"POST", "/v1/federation/invitations", invite_site},
    {"POST", "/v1/federation/invitations/{}/withdraw", withdraw_invitation},
    {"POST", "/v1/sites/{}/ban", ban_site},
    {"POST", "/v1/sites/{}/evict", evict_site},
    {"GET", "/v1/sites/{}/check", check_site},
    {"GET", "/v1/organisations", list_organisations},
    {"POST", "/v1/organisations", register_organisation},
    {"GET", "/v1/organisations/{}", get_organisation},
    {"POST", "/v1/organisations/{}/approve", decide_on_organisation},
    {"POST", "/v1/organisations/{}/reject", decide_on_organisation},
    {"POST", "/v1/organisations/{}/suspend", decide_on_organisation},
    {"GET", "/v1/organisations/{}/members", list_members},
    {"DELETE", "/v1/organisations/{}/members/{}", remove_member},
    {"POST", "/v1/organisations/{}/members/{}/role", set_member_role},
    {"POST", "/v1/organisations/{}/members/{}/link", make_member_link},
    {"GET", "/v1/organisations/{}/invitations", list_links},
    {"POST", "/v1/organisations/{}/invitations", invite_person},
    {"DELETE", "/v1/organisations/{}/invitations/{}", withdraw_link},
    {"GET", "/v1/invitations", list_links},
    {"POST", "/v1/invitations", invite_person},
    {"DELETE", "/v1/invitations/{}", withdraw_link},
    {"POST", "/v1/policy/test", test_policy, policy_body_bytes_max},
    {"GET", "/v1/policy", show_policy},
    {"GET", "/v1/prices", list_prices},
    {"PUT", "/v1/prices/{}", change_price},
    {"DELETE", "/v1/prices/{}", change_price},
    {"GET", "/v1/shares", list_shares},
    {"GET", "/v1/budgets", list_budgets},
    {"POST", "/v1/budgets", set_budget},
    {"GET", "/v1/budgets/{}", get_budget},
    {"POST", "/v1/budgets/{}/update", set_budget},
    {"POST", "/v1/budgets/{}/entries", add_to_budget},
    {"POST", "/v1/budgets/{}/write-off", write_off},
    {"GET", "/v1/charges", list_charges},
    {"GET", "/v1/usage", get_usage},
    {"GET", "/v1/organisations/{}/balance", get_balance},
    {"POST", "/v1/organisations/{}/top-ups", top_up},
    {"POST", "/v1/organisations/{}/budgets", set_own_budget},
    {"POST", "/v1/organisations/{}/budgets/{}/update", set_own_budget},
    {"POST", "/v1/organisations/{}/moves", move_money},
    {"GET", "/v1/organisations/{}/statement", get_statement},
    {"POST", "/v1/cities", set_city},
    {"GET", "/v1/vouchers", list_vouchers},
    {"POST", "/v1/vouchers", add_voucher},
    {"POST", "/v1/vouchers/{}/withdraw", withdraw_voucher},
    {"GET", "/v1/vouchers/{}/claim", get_claim},
    {"GET", "/v1/bills", list_bills},
    {"POST", "/v1/bills", close_bills},
    {"GET", "/v1/bills/{}", get_bill},
    {"GET", "/v1/bills/{}/charges", list_charges_of_bill},
    {"POST", "/v1/bills/{}/sign", sign_bill},
    {"POST", "/v1/bills/{}/objections", object_to_charge},
    {"POST", "/v1/bills/{}/corrections", correct_charge},
    {"POST", "/v1/bills/{}/payments", record_payment},
    {"POST", "/v1/tokens", create_token},
    {"GET", "/v1/tokens", list_tokens},
    {"DELETE", "/v1/tokens/{}", revoke_token},
    {.method = "GET", .path = "/v1/events", .run = nullptr, .streams = true},
    {"GET", "/v1/me", get_me},
    {"POST", "/v1/sessions", begin_session},
    {"DELETE", "/v1/sessions/current", end_session},
    {"POST", "/v1/sessions/codes", make_code},
    {"POST", "/v1/sessions/relay", begin_relay},
    {"GET", "/v1/sign-in", get_ways_to_sign_in},
    {"POST", "/v1/sign-in/link", sign_in_by_link},
    {"POST", "/v1/sign-in/link/preview", preview_link},
    {"POST", "/v1/sign-in/code", begin_code_flow},
    {"POST", "/v1/sign-in/code/finish", finish_code_flow},
    {"POST", "/v1/sign-in/device", begin_device_flow},
    {"POST", "/v1/sign-in/device/finish", finish_device_flow},
    {"POST", "/v1/me/join", join_by_link},
    {"GET", "/", get_page},
    {"GET", "/app.js", get_page},
    {"GET", "/app.css", get_page},
    {"GET", "/icon.svg", get_page},
    {"GET", "/v1/reasons", get_reasons},
    {"GET", "/v1/front", get_front},
    {"GET", "/v1/version", get_version},
    {"GET", "/v1/openapi.json", get_openapi},
    {"GET", "/metrics", get_metrics},
    {"GET", "/healthz", get_healthz},
    {"GET", "/readyz", get_readyz},
};

std::string_view next_part(std::string_view& path) {
  const auto slash = path.find('/');
  const auto part = path.substr(0, slash);
  path = slash == std::string_view::npos ? std::string_view{} : path.substr(slash + 1);
  return part;
}

bool path_matches(std::string_view pattern, std::string_view path, PathArguments& arguments) {
  arguments.clear();
  if (pattern.find('{') == std::string_view::npos) return pattern == path;
  if (std::count(pattern.begin(), pattern.end(), '/') != std::count(path.begin(), path.end(), '/')) return false;
  while (!pattern.empty() && !path.empty()) {
    const auto wanted = next_part(pattern);
    const auto given = next_part(path);
    if (wanted == "{}" && !given.empty()) {
      arguments.emplace_back(given);
    } else if (wanted != given) {
      return false;
    }
  }
  return pattern.empty() && path.empty();
}

HttpResponse wrong_method(std::string_view method, std::string_view path, const std::string& allowed) {
  auto response =
      problem(405, "usage", said(std::string(path) + " accepts " + allowed + ", not " + std::string(method)));
  response.headers += "Allow: " + allowed + "\r\n";
  return response;
}

}  // namespace

std::span<const Route> all_routes() {
  return routes;
}

RouteMatch find_route(std::string_view method, std::string_view path) {
  RouteMatch match;
  std::string allowed;
  for (const auto& route : routes) {
    if (!path_matches(route.path, path, match.arguments)) continue;
    if (route.method == method || (method == "HEAD" && route.method == "GET")) {
      match.route = &route;
      return match;
    }
    allowed += (allowed.empty() ? "" : ", ") + std::string(route.method);
  }
  const auto shown = path.substr(0, 200);
  match.otherwise = allowed.empty()
                        ? problem(404, "not_found",
                                  said("the API has no " + std::string(shown) + "; GET /v1/openapi.json describes it"))
                        : wrong_method(method, shown, allowed);
  return match;
}

}  // namespace hansa::gateway
