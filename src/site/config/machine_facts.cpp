#include "src/site/config/machine_facts.hpp"

#include <gnu/libc-version.h>
#include <sys/utsname.h>

#include <filesystem>
#include <set>

#include "hansa/types/architecture.hpp"
#include "hansa/types/guests/denial.hpp"
#include "hansa/types/modules.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/base/os/node_software.hpp"
#include "src/site/config/site_provider.hpp"

namespace hansa {

static std::set<std::string> labels_of_this_machine() {
  std::set<std::string> labels{std::string(glibc_label) + "=" + gnu_get_libc_version()};
  for (const auto* folder : {"/bin", "/usr/bin", "/usr/local/bin"}) {
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
      if (const auto name = entry.path().filename(); !is_python_name(name.native()) && name != "micromamba") continue;
      const auto real = std::filesystem::canonical(entry.path(), error);
      if (!error) labels.insert(interpreter_label(entry.path().native(), real.filename().native()));
    }
  }
  labels.insert(cpu_level_label + ("=" + std::to_string(cpu_level())));
  labels.insert({environment_files_label, brought_modules_label, makes_links_label});
  for (const std::string home : usual_module_homes) {
    if (std::error_code error; std::filesystem::exists(home + "/init/bash", error))
      labels.insert(interpreter_label(home, "module"));
  }
  return labels;
}

void add_machine_facts(std::vector<Pool>& pools, std::vector<std::string>& labels, bool runs_jobs_here) {
  auto found = runs_jobs_here ? labels_of_this_machine() : std::set<std::string>();
  found.insert({merges_label, hands_on_label, sponsor_votes_label, variants_label, checks_provisions_label});
  for (const auto& label : found) {
    if (!labels_meet(labels, {label.substr(0, label.find('='))})) labels.push_back(label);
  }
  if (!runs_jobs_here) return;
  utsname machine{};
  ::uname(&machine);
  for (auto& pool : pools) {
    if (pool.architecture.empty() && machine.machine != usual_architecture) pool.architecture = machine.machine;
  }
}

std::unique_ptr<Provider> make_provider(const SiteConfig& config, const BackendAbilities& abilities) {
  const auto traits = config.backend.traits();
  if (!traits.runs_programs) return nullptr;
  auto survey = traits.has_local_software ? survey_this_machine() : SystemSurvey();
  survey.mpi_default = abilities.mpi_default;
  return std::make_unique<SiteProvider>(std::move(survey), config.labels);
}

std::set<std::string> add_backend_labels(SiteConfig& config, BackendAbilities abilities) {
  if (abilities.isolates_guests || !config.backend.traits().runs_programs)
    abilities.labels.emplace_back(isolates_label);
  if (!config.backend.traits().runs_programs) abilities.labels.emplace_back(sandbox_label);
  std::set<std::string> guest_programs{abilities.programs.begin(), abilities.programs.end()};
  for (const auto& label : config.labels) {
    if (label.starts_with(program_prefix)) guest_programs.insert(label.substr(program_prefix.size()));
  }
  if (!guest_programs.empty() || !config.backend.traits().runs_programs)
    abilities.labels.emplace_back(lists_programs_label);
  // Drop these labels if an operator declared them: only the backend's test job can show that they are true.
  std::erase_if(config.labels,
                [](const auto& label) { return label == sandbox_label || label.starts_with(denial_prefix); });
  if (abilities.bounds_guests) abilities.labels.emplace_back(memory_by_share_label);
  for (const auto& label : abilities.labels) {
    if (std::find(config.labels.begin(), config.labels.end(), label) == config.labels.end())
      config.labels.push_back(label);
  }
  return guest_programs;
}

}  // namespace hansa
