#include "src/clients/command/slurm/steps/step_image.hpp"

#include <filesystem>
#include "hansa/types/translation.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/images/reference.hpp"

namespace hansa::client {

static Status check_step_image(const std::string& wanted, const std::string& own) {
  const auto image = images::parse_reference(wanted);
  if (!image) return image.error();
  if (image->means(own)) return success();
  return refusal("--container-image: steps run in their job's image, which is " + (own.empty() ? "none" : own) +
                 ": submit the job with --container-image=" + wanted);
}

// Refuses a mount that the job lacks, because the step would silently use whatever the image has at that path.
static Status check_step_mounts(const std::string& list) {
  std::error_code error;
  const auto of_job = "," + from_environment("HANSA_MOUNTS");
  for (const auto& text : split(list, ',')) {
    if (text.empty()) continue;
    const auto mount = parse_pyxis_mount(text, std::filesystem::current_path(error));
    if (!mount) return mount.error();
    if (is_left_to_host(*mount) || of_job.contains("," + mount->path + ",") ||
        std::filesystem::equivalent(mount->source, mount->path, error))
      continue;
    return refusal(tr("steps have the mounts of their job: submit the job with --container-mounts={}", text));
  }
  return success();
}

Status settle_step_image(Args& args, bool has_slurm) {
  const auto own = from_environment("HANSA_IMAGE");
  if (own.empty() && has_slurm) return success();
  if (const auto wanted = args.last("container-image")) {
    if (auto checked = check_step_image(*wanted, own); !checked) return checked;
  }
  for (const auto& [name, value] : args.given) {
    if (name != "container-mounts" || own.empty()) continue;
    if (auto checked = check_step_mounts(value); !checked) return checked;
  }
  if (args.has("container-remap-root") && from_environment("HANSA_STEP_SOCKET").empty() && ::geteuid() != 0)
    complain(tr("--{} has no effect on a step: give it to the job", "container-remap-root"));
  for (auto& given : args.given) {
    if (given.first == "container-workdir") given.first = "chdir";
  }
  std::erase_if(args.given, [](const auto& given) {
    return given.first.starts_with("container-") || given.first.starts_with("no-container-");
  });
  return success();
}

}  // namespace hansa::client
