#include "src/api/job_options/sbatch_table.hpp"

#include <algorithm>

#include "src/api/job_options/form_fields.hpp"
#include "src/api/job_options/image_option.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/api/job_options/sbatch_values.hpp"

namespace hansa::client {
namespace {

using enum SbatchValue;
using enum SbatchFate;

template <std::optional<std::uint64_t> SubmitForm::*Field>
Status sbatch_memory_per(const std::string& value, SubmitForm& form) {
  auto set = set_memory(value, Field, form);
  if (set) form.whole_memory = form.memory_bytes_per_cpu == 0u;
  return set;
}

// Each line adds its types to those before, as in Slurm.
Status sbatch_mail_type(const std::string& value, SubmitForm& form) {
  constexpr std::string_view sent = ",BEGIN,END,FAIL,REQUEUE,INVALID_DEPEND,ALL,TIME_LIMIT,ARRAY_TASKS,";
  auto& given = form.passed_through.mail_types;
  auto& types = given ? *given : given.emplace();
  for (const auto& type : split(in_capitals(value), ',')) {
    if (sent.find("," + type + ",") != std::string_view::npos) {
      types += (types.empty() ? "" : ",") + type;
    } else if (type == "NONE") {
      types.clear();
    } else {
      leave_out("--mail-type=" + type, form);
    }
  }
  return success();
}

Status sbatch_tres_per_task(const std::string& value, SubmitForm& form) {
  for (const auto& [name, amount] : options_for_tres(value)) {
    if (name == "tres-per-task") {
      leave_out("--tres-per-task=" + amount, form);
    } else if (auto applied = find_sbatch_option(name)->apply(amount, form); !applied) {
      return applied;
    }
    if (name == "gpus-per-task") form.as_typed[name] = amount;
  }
  return success();
}

Status sbatch_no_requeue(const std::string&, SubmitForm& form) {
  form.requeue = false;
  form.forbids_requeue = true;
  return success();
}

// Those that hansa submit has too are in submit_options.cpp.
constexpr SbatchOption table_of_sbatch[] = {
    {"acctg-freq", 0, needed, unsupported, "SBATCH_ACCTG_FREQ"},
    {"batch", 0, needed, unsupported, "SBATCH_BATCH"},
    {"bb", 0, needed, unsupported, "SBATCH_BURST_BUFFER"},
    {"bbf", 0, needed, unsupported},
    {"begin", 'b', needed, honoured, "", sbatch_begin},
    {"chdir", 'D', needed, honoured, "", sbatch_chdir},
    {"cluster", 0, needed, unsupported},
    {"cluster-constraint", 0, needed, unsupported, "SBATCH_CLUSTER_CONSTRAINT"},
    {"clusters", 'M', needed, unsupported, "SBATCH_CLUSTERS"},
    {"comment", 0, needed, honoured, "", set_field<&PassedOptions::comment>},
    {"consolidate-segments", 0, none, unsupported, "", nullptr, true},
    {"constraint", 'C', needed, honoured, "SBATCH_CONSTRAINT", sbatch_constraint},
    {"container", 0, needed, unsupported, "SBATCH_CONTAINER"},
    {"container-entrypoint-log", 0, none, ignored, "", nullptr, true},
    {"container-env", 0, needed, unsupported, "", nullptr, true},
    {"container-id", 0, needed, unsupported, "", nullptr, true},
    {"container-mount-home", 0, none, honoured, "", mount_home, true},
    {"container-mounts", 0, needed, honoured, "", add_container_mounts, true},
    {"container-name", 0, needed, unsupported, "", nullptr, true},
    {"context", 0, needed, unsupported},
    {"contiguous", 0, none, slurm_only},
    {"core-spec", 'S', needed, slurm_only, "SBATCH_CORE_SPEC"},
    {"cores-per-socket", 0, needed, honoured, "", sbatch_cores},
    {"cpu-freq", 0, needed, slurm_only, "SBATCH_CPU_FREQ_REQ"},
    {"cpus-per-gpu", 0, needed, honoured, "SBATCH_CPUS_PER_GPU", set_field<&SubmitForm::cpus_per_gpu>},
    {"delay-boot", 0, needed, unsupported, "SBATCH_DELAY_BOOT"},
    {"distribution", 'm', needed, slurm_only, "SBATCH_DISTRIBUTION"},
    {"exclude", 'x', needed, honoured, "", sbatch_exclude},
    {"export-file", 0, needed, unsupported},
    {"external", 0, none, unsupported, "", nullptr, true},
    {"extra", 0, needed, unsupported, "", nullptr, true},
    {"extra-node-info", 'B', needed, honoured, "", sbatch_node_info},
    {"get-user-env", 0, optional, ignored},
    {"gid", 0, needed, unsupported},
    {"gpu-bind", 0, needed, slurm_only, "SBATCH_GPU_BIND"},
    {"gpu-freq", 0, needed, slurm_only, "SBATCH_GPU_FREQ"},
    {"gpus-per-node", 0, needed, honoured, "SBATCH_GPUS_PER_NODE", sbatch_accelerators<&SubmitForm::gpus_per_node>},
    {"gpus-per-socket", 0, needed, honoured, "SBATCH_GPUS_PER_SOCKET",
     sbatch_accelerators<&SubmitForm::gpus_per_socket>},
    {"gpus-per-task", 0, needed, honoured, "SBATCH_GPUS_PER_TASK", sbatch_accelerators<&SubmitForm::gpus_per_task>},
    {"gres", 0, needed, honoured, "SBATCH_GRES", sbatch_gres},
    {"gres-flags", 0, needed, slurm_only, "SBATCH_GRES_FLAGS"},
    {"help", 'h', none, ignored},
    {"hint", 0, needed, slurm_only, "SBATCH_HINT"},
    {"ignore-pbs", 0, none, honoured, "SBATCH_IGNORE_PBS", set_field<&SubmitManner::ignore_pbs>},
    {"input", 'i', needed, unsupported, "SBATCH_INPUT"},
    {"kill-on-invalid-dep", 0, needed, unsupported},
    {"licenses", 'L', needed, slurm_only},
    {"mail-type", 0, needed, honoured, "", sbatch_mail_type},
    {"mail-user", 0, needed, honoured, "", set_field<&PassedOptions::mail_user>},
    {"mcs-label", 0, needed, unsupported},
    {"mem-bind", 0, needed, slurm_only, "SBATCH_MEM_BIND"},
    {"mem-per-cpu", 0, needed, honoured, "SBATCH_MEM_PER_CPU", sbatch_memory_per<&SubmitForm::memory_bytes_per_cpu>},
    {"mem-per-gpu", 0, needed, honoured, "SBATCH_MEM_PER_GPU", sbatch_memory_per<&SubmitForm::memory_bytes_per_gpu>},
    {"mincpus", 0, needed, honoured, "", set_field<&SubmitForm::cpus_min>},
    {"network", 0, needed, slurm_only, "SBATCH_NETWORK"},
    {"nice", 0, optional, unsupported},
    {"no-container-mount-home", 0, none, honoured, "", hide_home, true},
    {"no-container-entrypoint", 0, none, honoured, "", clear_flag<&LaunchOptions::runs_entrypoint>, true},
    {"no-container-remap-root", 0, none, honoured, "", clear_flag<&LaunchOptions::is_root_inside>, true},
    {"no-kill", 'k', optional, unsupported, "SBATCH_NO_KILL"},
    {"no-requeue", 0, none, honoured, "SBATCH_NO_REQUEUE", sbatch_no_requeue},
    {"nodefile", 'F', needed, unsupported},
    {"nodelist", 'w', needed, honoured, "", sbatch_node_list},
    {"ntasks-per-core", 0, needed, slurm_only},
    {"ntasks-per-gpu", 0, needed, honoured, "", set_field<&SubmitForm::tasks_per_gpu>},
    {"ntasks-per-node", 0, needed, honoured, "", set_field<&SubmitForm::tasks_per_node>},
    {"ntasks-per-socket", 0, needed, slurm_only},
    {"ntasks-per-tres", 0, needed, honoured, "", set_field<&SubmitForm::tasks_per_gpu>},
    {"oom-kill-step", 0, optional, unsupported, "", nullptr, true},
    {"open-mode", 0, needed, honoured, "SBATCH_OPEN_MODE", set_field<&PassedOptions::open_mode>},
    {"overcommit", 'O', none, honoured, "SBATCH_OVERCOMMIT", set_field<&SubmitForm::overcommit>},
    {"oversubscribe", 's', none, unsupported},
    {"power", 0, needed, unsupported, "SBATCH_POWER"},
    {"prefer", 0, needed, slurm_only},
    {"priority", 0, needed, unsupported},
    {"profile", 0, needed, slurm_only, "SBATCH_PROFILE"},
    {"qos", 'q', needed, honoured, "SBATCH_QOS", set_field<&PassedOptions::qos>},
    {"quiet", 'Q', none, honoured, "", set_field<&SubmitManner::quiet>},
    {"reboot", 0, none, unsupported},
    {"reservation", 0, needed, unsupported, "SBATCH_RESERVATION"},
    {"resources", 0, needed, unsupported, "", nullptr, true},
    {"resv-ports", 0, optional, unsupported, "", nullptr, true},
    {"segment", 0, needed, unsupported, "", nullptr, true},
    {"signal", 0, needed, honoured, "SBATCH_SIGNAL", sbatch_signal},
    {"sockets-per-node", 0, needed, honoured, "", sbatch_sockets},
    {"spread-job", 0, none, unsupported, "SBATCH_SPREAD_JOB"},
    {"spread-segments", 0, none, unsupported, "", nullptr, true},
    {"stepmgr", 0, none, unsupported, "", nullptr, true},
    {"switches", 0, needed, slurm_only, "SBATCH_REQ_SWITCH"},
    {"tasks-per-node", 0, needed, honoured, "", set_field<&SubmitForm::tasks_per_node>},
    {"thread-spec", 0, needed, slurm_only, "SBATCH_THREAD_SPEC"},
    {"threads-per-core", 0, needed, honoured, "SBATCH_THREADS_PER_CORE", sbatch_threads},
    {"time-min", 0, needed, unsupported},
    {"tmp", 0, needed, honoured, "", sbatch_tmp},
    {"tres-bind", 0, needed, unsupported, "", nullptr, true},
    {"tres-per-task", 0, needed, honoured, "SBATCH_TRES_PER_TASK", sbatch_tres_per_task, true},
    {"uid", 0, needed, unsupported},
    {"usage", 0, none, ignored},
    {"use-min-nodes", 0, none, honoured, "SBATCH_USE_MIN_NODES", set_field<&SubmitForm::fewest_nodes>},
    {"verbose", 'v', none, ignored},
    {"version", 'V', none, ignored},
    {"wait-all-nodes", 0, needed, unsupported, "SBATCH_WAIT_ALL_NODES"},
    {"wckey", 0, needed, unsupported, "SBATCH_WCKEY"},
};

}  // namespace

std::span<const SbatchOption> sbatch_options() {
  static const auto options = [] {
    auto all = options_shared_with_sbatch();
    all.insert(all.end(), std::begin(table_of_sbatch), std::end(table_of_sbatch));
    std::ranges::sort(all, {}, &SbatchOption::name);
    return all;
  }();
  return options;
}

const SbatchOption* find_sbatch_option(std::string_view name) {
  const SbatchOption* begun = nullptr;
  bool is_ambiguous = false;
  for (const auto& option : sbatch_options()) {
    if (option.name == name) return &option;
    if (option.is_later || name.empty() || !option.name.starts_with(name)) continue;
    is_ambiguous = begun != nullptr;
    begun = &option;
  }
  return is_ambiguous ? nullptr : begun;
}

std::string possible_sbatch_options(std::string_view beginning) {
  std::string names;
  std::size_t count = 0;
  for (const auto& option : sbatch_options()) {
    if (option.is_later || beginning.empty() || !option.name.starts_with(beginning)) continue;
    names += (names.empty() ? "--" : ", --") + std::string(option.name);
    ++count;
  }
  return count > 1 ? names : std::string();
}

const SbatchOption* find_sbatch_option(char letter) {
  const auto options = sbatch_options();
  const auto found = std::ranges::find(options, letter, &SbatchOption::letter);
  return found == options.end() ? nullptr : &*found;
}

}  // namespace hansa::client
