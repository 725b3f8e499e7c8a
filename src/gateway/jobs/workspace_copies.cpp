#include "src/gateway/jobs/workspace_copies.hpp"

#include "hansa/types/sessions/workspace_copy.hpp"
#include "messages/sessions.hpp"

namespace hansa::gateway {
namespace {

// Returns the option that can't be combined with a workspace copy, as its user wrote it, or null if there is none.
const char* option_against_copy(const JobForm& form) {
  const auto& request = form.request;
  if (workspace_in(request.volumes) != nullptr) return "--workspace";
  if (!request.checkpoint.empty()) return "--checkpoint";
  if (request.reclaimable.wished) return "--reclaimable";
  if (!request.datasets->outputs.empty()) return "--output-dataset";
  if (request.home->copies_mounts()) return "--mount PATH:rw";
  if (request.home->has_folder()) return "--in-place";
  return form.payload.inputs.empty() ? nullptr : "--input";
}

}  // namespace

Status settle_workspace_copy(JobForm& form) {
  if (copied_workspace_in(form.request.volumes).empty()) return success();
  if (const auto* option = option_against_copy(form))
    return usage_error({ReasonCode::workspace_copy_excludes, {{"option", option}}});
  auto& payload = form.payload;
  if (payload.outputs.empty() || payload.outputs == std::vector<std::string>{"*"}) payload.outputs = {"*", ".*"};
  payload.changes_only = false;                       // there are no inputs to compare with
  payload.passed_through.sent_from = workspace_path;  // links to this path become relative
  return success();
}

}  // namespace hansa::gateway
