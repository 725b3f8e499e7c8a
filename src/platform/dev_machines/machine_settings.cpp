#include "src/platform/dev_machines/machine_settings.hpp"

#include <algorithm>

#include "hansa/types/sessions/idle.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/files/files.hpp"

namespace hansa::dev_machines {
namespace {

using nlohmann::json;
using Options = std::map<std::string, std::string>;

constexpr const char* machine_script =
#include "run_machine.inc"
#include "src/api/job_options/formats.hpp"
    ;
constexpr std::uint64_t usual_time_s = 7'200;
constexpr std::size_t value_bytes_max = 1'024;
constexpr std::string_view known_options[] = {"gpu",  "gpus",    "gpu-memory", "cpus",   "mem",    "image", "time",
                                              "idle", "account", "sites",      "region", "prefer", "disk",  "setup"};

Reason read_options(const json& value, StartRequest& request) {
  if (!value.is_object()) return ReasonCode::must_be_object;
  auto& options = request.options.emplace();
  for (const auto& [name, given] : value.items()) {
    if (std::ranges::count(known_options, name) == 0)
      return {ReasonCode::unknown_field, {{"field", staging::shown_path(name, 60)}}};
    const auto text = given.is_number() ? json(given.dump()) : given;
    if (auto wrong = gateway::read_word(text, options[name], value_bytes_max); !wrong.empty())
      return in_field(name, std::move(wrong));
  }
  return {};
}

const gateway::FormField<StartRequest> start_fields[] = {
    {"options", read_options},
    {"datasets", [](const json& v, StartRequest& r) { return gateway::read_texts(v, r.datasets.emplace(), 256); }},
    {"limit_s", [](const json& v, StartRequest& r) { return gateway::read_count(v, r.limit_s, UINT32_MAX); }},
    {"max_run_cost", [](const json& v, StartRequest& r) { return gateway::read_word(v, r.max_run_cost); }},
    {"restart", [](const json& v, StartRequest& r) { return gateway::read_flag(v, r.restarts); }},
};

// When the user picks another card or none, drop the remembered cores and memory too: they were sized for the old card.
void forget_former_card(const Options& given, Options& remembered) {
  const auto count = given.contains("gpus") ? given.at("gpus") : "";
  if (!given.contains("gpu") && count != "0" && count.find(':') == std::string::npos) return;
  for (const auto* name : {"gpu", "gpu-memory", "cpus", "mem"}) remembered.erase(name);
  if (remembered["gpus"] == "0" || remembered["gpus"].contains(':')) remembered.erase("gpus");
}

// The machine's own program runs the setup line, so that a mistake in that line does not end the machine.
Status apply_option(const std::string& name, const std::string& value, client::SubmitForm& form) {
  if (name == "setup") return success();
  if (name != "disk") return client::apply_submit_option(name, value, form);
  const auto bytes = client::parse_memory(value);
  if (!bytes) return usage_error(concerning("--disk", bytes.error()));
  form.passed_through.disk_mib =
      static_cast<std::uint32_t>(std::min<std::uint64_t>((*bytes + (1U << 20U) - 1) >> 20U, UINT32_MAX));
  return success();
}

Result<client::SubmitForm> form_of(const std::string& name, const Settings& settings) {
  client::SubmitForm form;
  form.name = name;
  form.time_s = usual_time_s;
  form.passed_through.idle_s = usual_idle_s;
  form.passed_through.ports = "lab";
  form.passed_through.prefers_root = true;
  std::vector<std::pair<std::string, std::string>> words{{"workspace", name}};
  if (settings.options.contains("gpu")) words.emplace_back("gpus", "1");
  words.insert(words.end(), settings.options.begin(), settings.options.end());
  for (const auto& dataset : settings.datasets) words.emplace_back("dataset", dataset + ":require");
  for (const auto& [option, value] : words) {
    if (auto applied = apply_option(option, value, form); !applied) return applied.error();
  }
  return form;
}

}  // namespace

nlohmann::ordered_json Settings::to_json() const {
  return {{"options", options}, {"datasets", datasets}};
}

Settings Settings::from_text(std::string_view text) {
  const auto stored = StartRequest::from_text(text);
  return stored ? stored->applied_to({}) : Settings{};
}

Result<StartRequest> StartRequest::from_text(std::string_view text) {
  const auto value = json::parse(text.empty() ? "{}" : text, nullptr, false);
  StartRequest request;
  auto complaint =
      value.is_discarded() ? Reason(ReasonCode::not_json) : gateway::read_form(value, request, start_fields);
  if (!complaint.empty()) return gateway::wrong_body(std::move(complaint));
  return request;
}

Settings StartRequest::applied_to(Settings remembered) const {
  if (datasets) remembered.datasets = *datasets;
  if (!options) return remembered;
  forget_former_card(*options, remembered.options);
  for (const auto& [name, value] : *options) remembered.options[name] = value;
  std::erase_if(remembered.options, [](const auto& option) { return option.second.empty(); });
  return remembered;
}

Result<std::string> job_of(const std::string& name, const Settings& settings, const std::string& max_run_cost) {
  const auto form = form_of(name, settings);
  const auto shape = form ? client::shape_of(*form) : form.error();
  if (!shape) return shape.error();
  // An image's own values override these. Debian's pip needs PIP_BREAK_SYSTEM_PACKAGES to install into the home.
  const char* const variables[] = {"LANG=C.UTF-8", "PIP_BREAK_SYSTEM_PACKAGES=1", "PYTHONUNBUFFERED=1", nullptr};
  auto job = client::job_json({.script = machine_script, .environment = variables}, *form, *shape);
  if (settings.options.contains("setup")) job["environment"]["HANSA_MACHINE_SETUP"] = settings.options.at("setup");
  job["passed_through"]["chdir"] = workspace_path;
  if (!max_run_cost.empty()) job["max_run_cost"] = max_run_cost;
  return gateway::to_text(job);
}

}  // namespace hansa::dev_machines
