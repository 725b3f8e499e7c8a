#include "src/api/job_options/describe_script.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/job.hpp"
#include "messages/mounts.hpp"
#include "messages/scripts.hpp"
#include "src/api/job_options/directives.hpp"
#include "src/api/job_options/gather_form.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::client {

// Allows 1 KiB of memory per byte of directives, because parsed dependencies, host lists and arrays are far larger.
static Status check_directive_bytes(std::string_view script, std::size_t memory_bytes) {
  const auto bytes = directive_bytes(script);
  const auto bytes_max = memory_bytes / 1'024;
  if (bytes <= bytes_max) return success();
  return usage_error({ReasonCode::directives_too_long, {{"bytes", bytes}, {"most", bytes_max}}});
}

static Result<std::size_t> count_tasks(const SubmitForm& form) {
  if (form.array.empty()) return std::size_t{1};
  const auto array = parse_array(form.array);
  if (!array) return array.error();
  return array->tasks.size();
}

// Adds the mounts of data sets. Refuses mounts of the user's files, since a script posted to the API lacks them.
static Status add_described_mounts(const SubmitForm& form, nlohmann::ordered_json& job) {
  for (const auto& text : split(form.image.empty() ? "" : form.container_mounts, ',')) {
    const auto mount = parse_pyxis_mount(text, "/");
    if (mount && mount->source != mount->path && !is_left_to_host(*mount))
      return usage_error(ReasonCode::mount_needs_command);
  }
  for (const auto& mount : form.mounts) {
    if (mount.dataset.empty() || mount.path.empty()) return usage_error(ReasonCode::mount_needs_command);
    job["mounts"].push_back({{"dataset", mount.dataset}, {"path", mount.path}});
  }
  return success();
}

Result<std::string> describe_script(std::size_t memory_bytes, std::string text) {
  const char* const no_variables[] = {nullptr};
  const auto work = script_of_text(std::move(text), {.default_name = "script", .environment = no_variables});
  if (!work) return work.error();
  if (auto checked = check_directive_bytes(work->script, memory_bytes); !checked) return checked.error();
  auto form = gather_form(*work, [](SubmitForm&) { return success(); });
  if (!form) return form.error();
  if (auto checked = check_streams(*form); !checked) return checked.error();
  for (const auto& variant : form->variants) {
    if (!variant.script.empty()) return usage_error({ReasonCode::variant_script_not_here, {{"path", variant.script}}});
  }
  const auto shape = shape_of(*form);
  if (!shape) return shape.error();
  const auto tasks = count_tasks(*form);
  if (!tasks) return tasks.error();
  auto job = job_json(*work, *form, *shape);
  if (auto added = add_described_mounts(*form, job); !added) return added.error();
  if (needs_pmi(work->script)) job["needs"]["pmi"] = true;
  auto warnings = nlohmann::ordered_json::array();
  if (const auto warning = describe_limited_options(*form); !warning.empty()) warnings.push_back(warning);
  return gateway::to_text(
      {{"job", std::move(job)}, {"tasks", *tasks}, {"warnings", warnings}, {"inputs", form->inputs}});
}

}  // namespace hansa::client
