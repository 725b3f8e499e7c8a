#include "src/clients/command/submit/workspace_copy.hpp"

#include <filesystem>

#include "hansa/types/job.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

// Makes the start folder relative to the workspace. A --chdir that leads out of the workspace is left unchanged.
void start_within_copy(const std::filesystem::path& here, SubmitForm& form) {
  const auto start = (here / form.passed_through.chdir.value_or(form.chdir) / "").lexically_normal().parent_path();
  if (!path_is_within(start.string(), workspace_path)) return;
  form.passed_through.chdir.reset();
  form.chdir = start == workspace_path ? "" : start.lexically_relative(workspace_path).string();
}

void add_dataset_once(const std::string& name, const std::string& version, SubmitForm& form) {
  const auto is_named = [&](const std::string& word) { return word.substr(0, word.find_first_of("@:")) == name; };
  if (std::ranges::none_of(form.datasets, is_named))
    form.datasets.push_back(name + (version.empty() ? "" : "@" + version) + ":require");
}

}  // namespace

Status WorkspaceCopy::take_over(Daemon& daemon, SubmitForm& form) {
  std::error_code gone;
  const auto here = std::filesystem::current_path(gone);
  const auto name = from_environment(workspace_variable);
  is_taken_ = form.in_folder && !form.is_remote && form.workspace.empty() && form.workspace_copy.empty() &&
              !name.empty() && path_is_within(here.string(), workspace_path);
  if (!form.workspace_copy.empty()) form.in_folder = form.is_remote = false;
  if (!is_taken_) return success();
  form.in_folder = false;
  form.workspace_copy = name;
  start_within_copy(here, form);
  const auto parent = read_json(daemon, "/v1/jobs/" + escape(from_environment("HANSA_JOB_ID")));
  if (!parent) return parent.error();
  for (const auto& volume : list_of(object_of(*parent, "request"), "volumes")) {
    const auto kind = text_of(volume, "kind");
    if (kind == "dataset") add_dataset_once(text_of(volume, "name"), text_of(volume, "version"), form);
    if (kind == "image" && form.image.empty()) images_.push_back(volume.dump());
  }
  return success();
}

// The new job also keeps this job's PATH instead of the image's, so that an activated environment stays active.
void WorkspaceCopy::add_image(nlohmann::ordered_json& job) const {
  if (images_.empty() || job.contains("image")) return;
  for (const auto& image : images_) job["volumes"].push_back(nlohmann::ordered_json::parse(image));
  if (const auto setup = from_environment("HANSA_MACHINE_SETUP"); !setup.empty())
    job["passed_through"].emplace("setup", setup);  // the image lacks what that line has installed
  auto& variables = job["environment"];
  if (variables.contains(export_variable) && variables.contains("PATH"))
    variables[export_variable] = variables[export_variable].get<std::string>() + ",PATH";
}

void WorkspaceCopy::tell(const Reply& reply, const SubmitForm& form) const {
  const auto& manner = form.manner;
  if (!is_taken_ || manner.test_only || manner.quiet || manner.parsable || manner.json) return;
  const auto id = text_of(nlohmann::json::parse(reply.body, nullptr, false), "id");
  remark(
      tr("the job runs in a copy of the workspace {}. hansa logs {} shows its log, and hansa fetch {} FOLDER brings "
         "the files that it changed",
         form.workspace_copy, id, id));
}

}  // namespace hansa::client
