// Job scripts with #SBATCH and #HANSA lines, as users of Slurm have them.
#include <sys/mman.h>

#include <sstream>

#include "hansa/types/feature_choices.hpp"
#include "hansa/types/host_list.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_needs/module_file.hpp"
#include "src/api/job_options/directives.hpp"
#include "src/api/job_options/image_option.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/api/job_options/sbatch_options.hpp"
#include "src/base/os/fd.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/submit/project_file.hpp"
#include "src/clients/command/watch/strace_log.hpp"
#include "src/files/images/oci.hpp"
#include "src/files/images/reference.hpp"
#include "src/files/images/squash_file.hpp"
#include "src/files/inputs/appended_names.hpp"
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
  client::steps_have_flag(text, "--container-writable");
  (void)images::squashfs_offset(std::string(32, ' ').append("SIF_MAGIC").append(text));
  for (const auto& variable : images::variables_of_enroot(std::string(text)))
    fuzz::promise(variable.find('=') != std::string::npos, "a variable has a value");
}

static void read_as_mount(const std::string& text) {
  for (const auto& mount :
       {client::parse_mount(text, "/nonexistent"), client::parse_pyxis_mount(text, "/nonexistent")}) {
    if (mount && mount->dataset.empty())
      fuzz::promise(mount->source.starts_with('/') && mount->path.starts_with('/'), "a mount's paths are absolute");
  }
}

// The text is what follows the first fields of a program for x86-64.
static void read_as_program(std::string_view text) {
  const Fd file(::memfd_create("program", MFD_CLOEXEC));
  if (!write_all(file.get(), std::string("\177ELF\2\1\1\0\0\0\0\0\0\0\0\0\2\0>\0", 20).append(text))) return;
  const auto elf = client::read_elf("/proc/self/fd/" + std::to_string(file.get()));
  fuzz::promise(elf && elf->architecture == "x86_64", "a damaged program still has its architecture");
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  for (const std::string first_line : {"", "#!/usr/bin/python3\n"}) {
    const auto needs = client::find_needs({.script = first_line + std::string(text)},
                                          {.folder = "/nonexistent/project", .home = "/nonexistent"});
    for (const auto& finding : needs.findings) fuzz::promise(!finding.text.empty(), "a finding is named");
  }
  (void)staging::appended_names(text);
  read_as_program(text);
  client::RunTrace trace;
  std::istringstream log{std::string(text)};
  client::read_strace_log(log, "/nonexistent", trace);
  for (const auto& use : trace.uses) fuzz::promise(use.first.starts_with('/'), "a watched path is absolute");
  for (const bool is_lua : {false, true}) {
    for (const auto& path : client::read_module_text(text, "gcc/12", is_lua).searched)
      fuzz::promise(path.starts_with('/'), "a module's folders are absolute");
  }
  const auto project = client::parse_project_file("/nonexistent", std::string(text));
  fuzz::promise(project.ok() || !project.error().text.empty(), "what is wrong in hansa.toml is named");
  if (const auto hosts = expand_host_list(text)) {
    const auto again = expand_host_list(compact_host_list(*hosts));
    fuzz::promise(again && *again == *hosts, "a list of hosts is read as it was written");
  }
  for (const auto& choice : feature_choices_in(text)) fuzz::promise(!choice.empty(), "a choice has a feature");
  read_as_image(text);
  read_as_mount(std::string(text));
  const auto step = client::parse_srun(split(text, ' '));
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
