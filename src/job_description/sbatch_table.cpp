#include "src/job_description/sbatch_table.hpp"

#include <algorithm>

#include "src/job_description/image_option.hpp"
#include "src/job_description/sbatch_values.hpp"
#include "src/job_description/submitter.hpp"
#include "src/job_description/wish_options.hpp"

namespace hansa::client {
namespace {

using enum SbatchValue;
using enum SbatchFate;

template <std::optional<std::uint32_t> SubmitForm::*Field>
Status sbatch_count(const std::string& value, SubmitForm& form) {
  auto read = parse_count(value);
  if (!read) return read.error();
  form.*Field = *read;
  return success();
}

template <std::string SubmitForm::*Field>
Status sbatch_text(const std::string& value, SubmitForm& form) {
  form.*Field = value;
  return success();
}

template <bool SubmitForm::*Field, bool Value = true>
Status sbatch_flag(const std::string&, SubmitForm& form) {
  form.*Field = Value;
  return success();
}

template <std::optional<std::string> PassedOptions::*Field>
Status sbatch_carry(const std::string& value, SubmitForm& form) {
  form.passed_through.*Field = value;
  return success();
}

template <bool SubmitManner::*Field>
Status sbatch_manner(const std::string&, SubmitForm& form) {
  form.manner.*Field = true;
  return success();
}

template <std::optional<std::uint64_t> SubmitForm::*Field>
Status sbatch_memory_per(const std::string& value, SubmitForm& form) {
  auto set = set_memory(value, Field, form);
  if (set) form.whole_memory = form.memory_bytes_per_cpu == 0u;
  return set;
}

template <std::optional<std::uint32_t> SubmitForm::*Field>
Status sbatch_accelerators(const std::string& value, SubmitForm& form) {
  return sbatch_gpus(value, Field, form);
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

Status sbatch_name(const std::string& value, SubmitForm& form) {
  form.name = value;
  form.is_named = true;
  return success();
}

Status sbatch_wrap(const std::string& value, SubmitForm& form) {
  form.manner.wrap = value;
  return success();
}

const SbatchOption table_of_sbatch[] = {
    {"account", 'A', needed, honoured, sbatch_carry<&PassedOptions::account>},
    {"acctg-freq", 0, needed, unsupported},
    {"array", 'a', needed, honoured, sbatch_array},
    {"batch", 0, needed, unsupported},
    {"bb", 0, needed, unsupported},
    {"bbf", 0, needed, unsupported},
    {"begin", 'b', needed, honoured, sbatch_begin},
    {"chdir", 'D', needed, honoured, sbatch_chdir},
    {"cluster", 0, needed, unsupported},
    {"cluster-constraint", 0, needed, unsupported},
    {"clusters", 'M', needed, unsupported},
    {"comment", 0, needed, honoured, sbatch_carry<&PassedOptions::comment>},
    {"consolidate-segments", 0, none, unsupported, nullptr, true},
    {"constraint", 'C', needed, honoured, sbatch_constraint},
    {"container", 0, needed, unsupported},
    {"container-env", 0, needed, unsupported, nullptr, true},
    {"container-id", 0, needed, unsupported, nullptr, true},
    {"container-image", 0, needed, honoured, set_image, true},
    {"container-mounts", 0, needed, unsupported, nullptr, true},
    {"container-name", 0, needed, unsupported, nullptr, true},
    {"container-workdir", 0, needed, unsupported, nullptr, true},
    {"context", 0, needed, unsupported},
    {"contiguous", 0, none, slurm_only},
    {"core-spec", 'S', needed, slurm_only},
    {"cores-per-socket", 0, needed, honoured, sbatch_cores},
    {"cpu-freq", 0, needed, slurm_only},
    {"cpus-per-gpu", 0, needed, honoured, sbatch_count<&SubmitForm::cpus_per_gpu>},
    {"cpus-per-task", 'c', needed, honoured, sbatch_count<&SubmitForm::cpus_per_task>},
    {"deadline", 0, needed, honoured, sbatch_deadline},
    {"delay-boot", 0, needed, unsupported},
    {"dependency", 'd', needed, honoured, sbatch_dependency},
    {"distribution", 'm', needed, slurm_only},
    {"error", 'e', needed, honoured, sbatch_text<&SubmitForm::stderr_path>},
    {"exclude", 'x', needed, honoured, sbatch_exclude},
    {"exclusive", 0, optional, honoured, sbatch_exclusive},
    {"export", 0, needed, honoured, sbatch_text<&SubmitForm::export_words>},
    {"export-file", 0, needed, unsupported},
    {"external", 0, none, unsupported, nullptr, true},
    {"extra", 0, needed, unsupported, nullptr, true},
    {"extra-node-info", 'B', needed, honoured, sbatch_node_info},
    {"get-user-env", 0, optional, ignored},
    {"gid", 0, needed, unsupported},
    {"gpu-bind", 0, needed, slurm_only},
    {"gpu-freq", 0, needed, slurm_only},
    {"gpus", 'G', needed, honoured, sbatch_accelerators<&SubmitForm::gpus>},
    {"gpus-per-node", 0, needed, honoured, sbatch_accelerators<&SubmitForm::gpus_per_node>},
    {"gpus-per-socket", 0, needed, honoured, sbatch_accelerators<&SubmitForm::gpus_per_socket>},
    {"gpus-per-task", 0, needed, honoured, sbatch_accelerators<&SubmitForm::gpus_per_task>},
    {"gres", 0, needed, honoured, sbatch_gres},
    {"gres-flags", 0, needed, slurm_only},
    {"help", 'h', none, ignored},
    {"hint", 0, needed, slurm_only},
    {"hold", 'H', none, honoured, sbatch_flag<&SubmitForm::held>},
    {"ignore-pbs", 0, none, honoured, sbatch_manner<&SubmitManner::ignore_pbs>},
    {"input", 'i', needed, unsupported},
    {"job-name", 'J', needed, honoured, sbatch_name},
    {"kill-on-invalid-dep", 0, needed, unsupported},
    {"licenses", 'L', needed, slurm_only},
    {"mail-type", 0, needed, honoured, sbatch_mail_type},
    {"mail-user", 0, needed, honoured, sbatch_carry<&PassedOptions::mail_user>},
    {"mcs-label", 0, needed, unsupported},
    {"mem", 0, needed, honoured, sbatch_memory},
    {"mem-bind", 0, needed, slurm_only},
    {"mem-per-cpu", 0, needed, honoured, sbatch_memory_per<&SubmitForm::memory_bytes_per_cpu>},
    {"mem-per-gpu", 0, needed, honoured, sbatch_memory_per<&SubmitForm::memory_bytes_per_gpu>},
    {"mincpus", 0, needed, honoured, sbatch_count<&SubmitForm::cpus_min>},
    {"network", 0, needed, slurm_only},
    {"nice", 0, optional, unsupported},
    {"no-kill", 'k', optional, unsupported},
    {"no-requeue", 0, none, honoured, sbatch_flag<&SubmitForm::requeue, false>},
    {"nodefile", 'F', needed, unsupported},
    {"nodelist", 'w', needed, honoured, sbatch_node_list},
    {"nodes", 'N', needed, honoured, sbatch_nodes},
    {"ntasks", 'n', needed, honoured, sbatch_count<&SubmitForm::tasks>},
    {"ntasks-per-core", 0, needed, slurm_only},
    {"ntasks-per-gpu", 0, needed, honoured, sbatch_count<&SubmitForm::tasks_per_gpu>},
    {"ntasks-per-node", 0, needed, honoured, sbatch_count<&SubmitForm::tasks_per_node>},
    {"ntasks-per-socket", 0, needed, slurm_only},
    {"ntasks-per-tres", 0, needed, honoured, sbatch_count<&SubmitForm::tasks_per_gpu>},
    {"oom-kill-step", 0, optional, unsupported, nullptr, true},
    {"open-mode", 0, needed, honoured, sbatch_carry<&PassedOptions::open_mode>},
    {"output", 'o', needed, honoured, sbatch_text<&SubmitForm::stdout_path>},
    {"overcommit", 'O', none, honoured, sbatch_flag<&SubmitForm::overcommit>},
    {"oversubscribe", 's', none, unsupported},
    {"parsable", 0, none, honoured, sbatch_manner<&SubmitManner::parsable>},
    {"partition", 'p', needed, honoured, sbatch_partition},
    {"power", 0, needed, unsupported},
    {"prefer", 0, needed, slurm_only},
    {"priority", 0, needed, unsupported},
    {"profile", 0, needed, slurm_only},
    {"propagate", 0, optional, honoured, sbatch_propagate},
    {"qos", 'q', needed, honoured, sbatch_carry<&PassedOptions::qos>},
    {"quiet", 'Q', none, honoured, sbatch_manner<&SubmitManner::quiet>},
    {"reboot", 0, none, unsupported},
    {"requeue", 0, none, honoured, sbatch_flag<&SubmitForm::requeue>},
    {"reservation", 0, needed, unsupported},
    {"resources", 0, needed, unsupported, nullptr, true},
    {"resv-ports", 0, optional, unsupported, nullptr, true},
    {"segment", 0, needed, unsupported, nullptr, true},
    {"signal", 0, needed, honoured, sbatch_signal},
    {"sockets-per-node", 0, needed, honoured, sbatch_sockets},
    {"spread-job", 0, none, unsupported},
    {"spread-segments", 0, none, unsupported, nullptr, true},
    {"stepmgr", 0, none, unsupported, nullptr, true},
    {"switches", 0, needed, slurm_only},
    {"tasks-per-node", 0, needed, honoured, sbatch_count<&SubmitForm::tasks_per_node>},
    {"test-only", 0, none, honoured, sbatch_manner<&SubmitManner::test_only>},
    {"thread-spec", 0, needed, slurm_only},
    {"threads-per-core", 0, needed, honoured, sbatch_threads},
    {"time", 't', needed, honoured, sbatch_time},
    {"time-min", 0, needed, unsupported},
    {"tmp", 0, needed, honoured, sbatch_tmp},
    {"tres-bind", 0, needed, unsupported, nullptr, true},
    {"tres-per-task", 0, needed, honoured, sbatch_tres_per_task, true},
    {"uid", 0, needed, unsupported},
    {"usage", 0, none, ignored},
    {"use-min-nodes", 0, none, honoured, sbatch_flag<&SubmitForm::fewest_nodes>},
    {"verbose", 'v', none, ignored},
    {"version", 'V', none, ignored},
    {"wait", 'W', none, honoured, sbatch_manner<&SubmitManner::wait>},
    {"wait-all-nodes", 0, needed, unsupported},
    {"wckey", 0, needed, unsupported},
    {"wrap", 0, needed, honoured, sbatch_wrap},
};

constexpr SbatchVariable variable_table[] = {
    {"SBATCH_ACCOUNT", "account"},
    {"SBATCH_ACCTG_FREQ", "acctg-freq"},
    {"SBATCH_ARRAY_INX", "array"},
    {"SBATCH_BATCH", "batch"},
    {"SBATCH_BURST_BUFFER", "bb"},
    {"SBATCH_CLUSTERS", "clusters"},
    {"SBATCH_CLUSTER_CONSTRAINT", "cluster-constraint"},
    {"SBATCH_CONSTRAINT", "constraint"},
    {"SBATCH_CONTAINER", "container"},
    {"SBATCH_CORE_SPEC", "core-spec"},
    {"SBATCH_CPUS_PER_GPU", "cpus-per-gpu"},
    {"SBATCH_CPU_FREQ_REQ", "cpu-freq"},
    {"SBATCH_DELAY_BOOT", "delay-boot"},
    {"SBATCH_DISTRIBUTION", "distribution"},
    {"SBATCH_ERROR", "error"},
    {"SBATCH_EXCLUSIVE", "exclusive"},
    {"SBATCH_EXPORT", "export"},
    {"SBATCH_GPUS", "gpus"},
    {"SBATCH_GPUS_PER_NODE", "gpus-per-node"},
    {"SBATCH_GPUS_PER_SOCKET", "gpus-per-socket"},
    {"SBATCH_GPUS_PER_TASK", "gpus-per-task"},
    {"SBATCH_GPU_BIND", "gpu-bind"},
    {"SBATCH_GPU_FREQ", "gpu-freq"},
    {"SBATCH_GRES", "gres"},
    {"SBATCH_GRES_FLAGS", "gres-flags"},
    {"SBATCH_HINT", "hint"},
    {"SBATCH_IGNORE_PBS", "ignore-pbs"},
    {"SBATCH_INPUT", "input"},
    {"SBATCH_JOB_NAME", "job-name"},
    {"SBATCH_MEM_BIND", "mem-bind"},
    {"SBATCH_MEM_PER_CPU", "mem-per-cpu"},
    {"SBATCH_MEM_PER_GPU", "mem-per-gpu"},
    {"SBATCH_MEM_PER_NODE", "mem"},
    {"SBATCH_NETWORK", "network"},
    {"SBATCH_NO_KILL", "no-kill"},
    {"SBATCH_NO_REQUEUE", "no-requeue"},
    {"SBATCH_OPEN_MODE", "open-mode"},
    {"SBATCH_OUTPUT", "output"},
    {"SBATCH_OVERCOMMIT", "overcommit"},
    {"SBATCH_PARTITION", "partition"},
    {"SBATCH_POWER", "power"},
    {"SBATCH_PROFILE", "profile"},
    {"SBATCH_QOS", "qos"},
    {"SBATCH_REQUEUE", "requeue"},
    {"SBATCH_REQ_SWITCH", "switches"},
    {"SBATCH_RESERVATION", "reservation"},
    {"SBATCH_SIGNAL", "signal"},
    {"SBATCH_SPREAD_JOB", "spread-job"},
    {"SBATCH_THREADS_PER_CORE", "threads-per-core"},
    {"SBATCH_THREAD_SPEC", "thread-spec"},
    {"SBATCH_TIMELIMIT", "time"},
    {"SBATCH_TRES_PER_TASK", "tres-per-task"},
    {"SBATCH_USE_MIN_NODES", "use-min-nodes"},
    {"SBATCH_WAIT", "wait"},
    {"SBATCH_WAIT_ALL_NODES", "wait-all-nodes"},
    {"SBATCH_WCKEY", "wckey"},
};

}  // namespace

std::span<const SbatchOption> sbatch_options() {
  return table_of_sbatch;
}

const SbatchOption* find_sbatch_option(std::string_view name) {
  const SbatchOption* begun = nullptr;
  bool is_ambiguous = false;
  for (const auto& option : table_of_sbatch) {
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
  for (const auto& option : table_of_sbatch) {
    if (option.is_later || beginning.empty() || !option.name.starts_with(beginning)) continue;
    names += (names.empty() ? "--" : ", --") + std::string(option.name);
    ++count;
  }
  return count > 1 ? names : std::string();
}

const SbatchOption* find_sbatch_option(char letter) {
  const auto* found = std::find_if(std::begin(table_of_sbatch), std::end(table_of_sbatch),
                                   [&](const auto& option) { return option.letter == letter; });
  return found == std::end(table_of_sbatch) ? nullptr : found;
}

std::span<const SbatchVariable> sbatch_variables() {
  return variable_table;
}

}  // namespace hansa::client
