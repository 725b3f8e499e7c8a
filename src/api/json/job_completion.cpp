#include "src/api/json/job_completion.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>

#include "hansa/types/service.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa::gateway {
namespace {

std::vector<NamedOption> options_to_repeat(const PassedOptions& passed) {
  constexpr std::size_t bytes_max = 256;
  constexpr std::string_view names =
      " constraint contiguous core-spec cores-per-socket cpus-per-gpu cpus-per-task exclude gpu-bind gpu-freq gpus "
      "gpus-per-socket gpus-per-task licenses mem-per-cpu mem-per-gpu network nodelist ntasks ntasks-per-core "
      "ntasks-per-node ntasks-per-socket prefer profile reservation sockets-per-node switches threads-per-core tmp "
      "wckey ";
  std::vector<NamedOption> repeated;
  for (const auto& [name, value] : passed.words) {
    const bool is_known = !name.contains(' ') && names.contains(" " + name + " ");
    const bool is_implied = name == "ntasks" ? passed.tasks_implied || passed.tasks_by_node
                                             : name == "cpus-per-task" && passed.cores_implied;
    const auto shown = cut_to_bytes(value, std::min({bytes_max, value.find('\n'), utf8_length(value)}));
    if (is_known && !is_implied) repeated.push_back({name, shown});
  }
  return repeated;
}

// Copies into JobHome the sbatch options that the origin acts on, or needs for submitting the job again.
void complete_home(JobForm& form) {
  constexpr std::size_t bytes_max = 1'024;
  auto home = *form.request.home;
  const auto& passed = form.payload.passed_through;
  const auto cut = [&](const std::optional<std::string>& text) { return cut_to_bytes(text.value_or(""), bytes_max); };
  home.mail_types = cut(passed.mail_types);
  home.mail_user = cut(passed.mail_user);
  home.command = cut(passed.command);
  home.comment = cut(passed.comment);
  home.billing_account = cut(passed.account);
  home.qos = cut(passed.qos);
  if (auto repeated = options_to_repeat(passed); !repeated.empty()) home.options.edit().repeated = std::move(repeated);
  if (passed.umask) home.umask = *passed.umask & 077;
  if (passed.group) home.group = *passed.group;
  if (home.has_folder()) {
    const auto start = cut(passed.chdir).empty() ? form.payload.workdir : cut(passed.chdir);
    home.start_folder = start.empty() ? home.folder : (std::filesystem::path(home.folder) / start).string();
    if (form.payload.stdout_path.empty())
      form.payload.stdout_path = form.array.empty() ? "slurm-%j.out" : "slurm-%A_%a.out";
    home.stdout_path = form.payload.stdout_path;
    home.stderr_path = form.payload.stderr_path;
    form.request.bundle_bytes = std::max<std::uint64_t>(form.request.bundle_bytes, 1);
  } else {
    form.request.bundle_bytes = form.payload.inputs.bytes_to_fetch();
  }
  if (home != *form.request.home) form.request.home = std::move(home);
}

// A host sees only single tasks of an array, so the origin sets the variables that describe the whole array.
void add_array_variables(const ArraySpec& array, std::int32_t step, std::map<std::string, std::string>& environment) {
  if (array.empty()) return;
  const auto& tasks = array.tasks;
  environment["SLURM_ARRAY_TASK_COUNT"] = std::to_string(tasks.size());
  environment["SLURM_ARRAY_TASK_MIN"] = std::to_string(tasks.front());
  environment["SLURM_ARRAY_TASK_MAX"] = std::to_string(tasks.back());
  environment["SLURM_ARRAY_TASK_STEP"] = std::to_string(step);
}

}  // namespace

void complete_job(JobForm& form, std::int32_t array_step) {
  add_array_variables(form.array, array_step, form.payload.environment);
  form.request.requeue |= form.request.reclaimable.wished;
  if (is_of_service(form.request)) form.request.requeue = false;  // a new task replaces a replica that ends
  complete_home(form);
}

}  // namespace hansa::gateway
