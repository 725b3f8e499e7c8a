// Job scripts with #SBATCH and #HANSA lines, as users of Slurm have them.
#include "hansa/types/feature_choices.hpp"
#include "hansa/types/host_list.hpp"
#include "src/client/slurm/steps/srun_options.hpp"
#include "src/images/oci.hpp"
#include "src/images/reference.hpp"
#include "src/job_description/directives.hpp"
#include "src/job_description/image_option.hpp"
#include "src/job_description/sbatch_options.hpp"
#include "src/job_description/script_paths.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

static void read_as_image(std::string_view text) {
  if (const auto image = images::parse_reference(text); image && !image->is_archive()) {
    const auto again = images::parse_reference(image->repository() + ":1");
    fuzz::promise(again && again->registry == image->registry, "a repository names its registry");
  }
  if (const auto manifest = images::parse_manifest(text))
    fuzz::promise(manifest->config.path().find('.') == std::string::npos, "a blob lies in its layout");
  (void)images::parse_image_config(text);
  client::image_of_steps(text);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  for (const auto& path : client::paths_named_in(text, "/home/ann"))
    fuzz::promise(path.starts_with('/'), "a path is absolute");
  if (const auto hosts = expand_host_list(text)) {
    const auto again = expand_host_list(compact_host_list(*hosts));
    fuzz::promise(again && *again == *hosts, "a list of hosts is read as it was written");
  }
  for (const auto& choice : feature_choices_in(text)) fuzz::promise(!choice.empty(), "a choice has a feature");
  read_as_image(text);
  const auto step = client::parse_srun(client::split(text, ' '));
  fuzz::promise(step.ok() || !step.error().text.empty(), "a bad option of srun is named");
  const auto directives = client::read_directives(text, "job.sh");
  if (!directives) {
    fuzz::promise(!directives.error().text.empty(), "a bad line is named");
    return 0;
  }
  client::SubmitForm form;
  const auto applied = client::apply_sbatch_lines(directives->sbatch, "job.sh", form);
  fuzz::promise(applied.ok() || !applied.error().text.empty(), "a bad option is named");
  const auto others = client::apply_other_lines(*directives, "job.sh", form);
  fuzz::promise(others.ok() || !others.error().text.empty(), "a bad option of another batch system is named");
  return 0;
}
