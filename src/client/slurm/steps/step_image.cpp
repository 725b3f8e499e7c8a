#include "src/client/slurm/steps/step_image.hpp"

#include "hansa/types/translation.hpp"
#include "src/client/text/output.hpp"
#include "src/images/reference.hpp"
#include "src/os/find_program.hpp"

namespace hansa::client {

static Status check_step_image(const std::string& wanted, const std::string& own) {
  const auto image = images::parse_reference(wanted);
  if (!image) return image.error();
  if (image->means(own)) return success();
  return refusal("--container-image: steps run in their job's image, which is " + (own.empty() ? "none" : own) +
                 ": submit the job with --container-image=" + wanted);
}

Status settle_step_image(Args& args, bool has_slurm) {
  const auto own = from_environment("HANSA_IMAGE");
  if (own.empty() && has_slurm) return success();
  if (const auto wanted = args.last("container-image")) {
    if (auto checked = check_step_image(*wanted, own); !checked) return checked;
  }
  if (args.has("container-mounts"))
    complain("--container-mounts has no effect: a job sees its folder and its data sets");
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
