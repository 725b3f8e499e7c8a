#include "src/api/json/json_service.hpp"

#include <csignal>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/types/letter_case.hpp"
#include "hansa/types/service.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "messages/services.hpp"
#include "messages/streams.hpp"
#include "src/api/stream_frames/port_names.hpp"

namespace hansa::gateway {
namespace {

struct ServiceForm {
  std::string name;
  std::uint32_t replicas = 0;  // 0: the job did not give a number
  std::string health_path;
  Duration start_timeout{0};
  bool is_sticky = false;
  std::vector<std::string> allowed_origins;
};

// The path goes unescaped into an HTTP request line, so it may hold only printable ASCII without spaces.
Complaint read_health_path(const json& value, std::string& path) {
  if (auto complaint = read_word(value, path); !complaint.empty()) return complaint;
  const auto is_plain = [](unsigned char c) { return c > ' ' && c < 0x7f; };
  if (path.starts_with('/') && std::ranges::all_of(path, is_plain)) return {};
  return {ReasonCode::health_path_invalid, {{"text", path}}};
}

// Returns the origin as browsers send it: in small letters, and without a final slash or the scheme's usual port.
std::optional<std::string> as_web_origin(std::string text) {
  text = in_lower_case(std::move(text));
  if (text.ends_with('/')) text.pop_back();
  const bool has_tls = text.starts_with("https://");
  if (!has_tls && !text.starts_with("http://")) return std::nullopt;
  if (text.ends_with(has_tls ? ":443" : ":80")) text.erase(text.rfind(':'));
  const auto name = std::string_view(text).substr(text.find('/') + 2);
  const bool is_name =
      !name.empty() && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_:[]") == name.npos;
  return is_name ? std::optional(text) : std::nullopt;
}

Complaint read_allowed_origins(const json& value, std::vector<std::string>& origins) {
  constexpr std::size_t origins_max = 32;
  if (!value.is_array() || value.size() > origins_max) return {ReasonCode::origins_invalid, {{"most", origins_max}}};
  for (const auto& each : value) {
    std::string text;
    if (auto complaint = read_word(each, text); !complaint.empty()) return complaint;
    const auto origin = as_web_origin(text);
    if (!origin) return {ReasonCode::origin_invalid, {{"text", text}}};
    origins.push_back(*origin);
  }
  return {};
}

const FormField<ServiceForm> service_fields[] = {
    {"name", [](const json& v, ServiceForm& s) { return read_word(v, s.name); }},
    {"replicas", [](const json& v, ServiceForm& s) { return read_replicas(v, s.replicas); }},
    {"health_path", [](const json& v, ServiceForm& s) { return read_health_path(v, s.health_path); }},
    {"start_timeout_s", [](const json& v, ServiceForm& s) { return read_seconds(v, s.start_timeout); }},
    {"sticky", [](const json& v, ServiceForm& s) { return read_flag(v, s.is_sticky); }},
    {"allowed_origins", [](const json& v, ServiceForm& s) { return read_allowed_origins(v, s.allowed_origins); }},
};

// Names an option of the job that a service can't have, for the error message. Null if there is none.
const char* option_against_service(const JobForm& form) {
  const auto& request = form.request;
  if (!form.array.empty()) return "--array";
  if (workspace_in(request.volumes) != nullptr) return "--workspace";
  if (!request.checkpoint.empty()) return "--checkpoint";
  if (request.retries.allowed > 0) return "--retries";
  if (!request.datasets->outputs.empty()) return "--output-dataset";
  return request.wishes.deadline.known() ? "--deadline" : nullptr;
}

Complaint add_service_port(LaunchOptions& launch) {
  if (std::ranges::count(streams::port_names_in(launch.ports.value_or("")), service_port) > 0) return {};
  launch.ports = service_port + (launch.ports ? "," + *launch.ports : "");
  if (!streams::port_names_in(*launch.ports).empty()) return {};
  return {ReasonCode::port_names_invalid, {{"detail", *launch.ports}}};
}

void add_service_defaults(const json& job, JobForm& form) {
  auto& request = form.request;
  if (!std::exchange(form.names_time_limit, true)) request.resources.time_limit = std::chrono::hours(24);
  // A replica cut off from its origin gets no requests, so let it expire. Under Slurm only one-node jobs can.
  if (!job.contains("on_partition") && request.resources.nodes == 1) request.on_partition = OnPartition::rerun;
  // A cap on the total cost would end the service one day, so the cap applies to each run instead.
  if (auto& home = request.home.edit(); !home.cost_caps.empty())
    home.run_cost_max = std::min(home.run_cost_max, std::exchange(home.cost_caps, {}).front().amount);
  auto& passed = form.payload.passed_through;
  passed.idle_s.reset();
  // Warn of the time limit by a harmless signal: the default, SIGTERM, would end the server before it has a successor.
  if (!passed.signal) passed.signal = WarningSignal{.number = SIGCONT, .to_script = true};
}

}  // namespace

Complaint read_replicas(const json& value, std::uint32_t& into) {
  if (read_count(value, into, replicas_max).empty() && into > 0) return {};
  return {ReasonCode::must_be_count, {{"least", 1}, {"most", replicas_max}}};
}

Complaint make_service(const json& job, JobForm& form) {
  ServiceForm service;
  if (auto complaint = read_form(job["service"], service, service_fields); !complaint.empty())
    return in_field("service", std::move(complaint));
  if (service.name.empty()) return ReasonCode::service_name_missing;
  if (!is_dataset_name(service.name) || service.name.starts_with('.'))
    return {ReasonCode::service_name_invalid, {{"text", service.name}}};
  if (const auto* option = option_against_service(form)) return {ReasonCode::service_excludes, {{"option", option}}};
  auto& options = form.request.home.edit().options.edit();
  options.service = service.name;
  options.health_path = service.health_path;
  if (service.start_timeout > Duration{0})
    options.start_timeout_s = static_cast<std::uint32_t>(seconds(service.start_timeout));
  options.is_sticky = service.is_sticky;
  options.allowed_origins = service.allowed_origins;
  form.array = {.tasks = {1}, .parallel_max = service.replicas};
  add_service_defaults(job, form);
  if (2 * service.start_timeout > form.request.resources.time_limit) return ReasonCode::start_timeout_too_long;
  return add_service_port(form.payload.passed_through);
}

}  // namespace hansa::gateway
