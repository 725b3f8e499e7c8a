// Each option of a job has one row here: its flag and #HANSA line, its help, its form in sbatch, and how it is
// repeated.
#include <algorithm>
#include <filesystem>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/types/translation.hpp"
#include "messages/options.hpp"
#include "messages/services.hpp"
#include "messages/sessions.hpp"
#include "messages/streams.hpp"
#include "src/api/job_options/form_fields.hpp"
#include "src/api/job_options/image_option.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/api/job_options/repeated_options.hpp"
#include "src/api/job_options/sbatch_table.hpp"
#include "src/api/job_options/sbatch_values.hpp"
#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/submitter.hpp"
#include "src/api/job_options/variant_options.hpp"
#include "src/api/job_options/wish_options.hpp"
#include "src/api/stream_frames/port_names.hpp"
#include "src/base/types/array_text.hpp"

namespace hansa::client {
namespace {

using ApplyOption = Status(const std::string& value, SubmitForm& form);

// The same option for sbatch and in #SBATCH lines, with the same letter.
struct InSbatch {
  std::string_view name = {};  // empty: Slurm has none
  std::string_view variable = {};
  ApplyOption* apply = nullptr;  // where Slurm reads the value differently
  bool may_lack_value = false;
  bool is_later = false;  // as in SbatchOption
};

struct SubmitOption {
  Option option;
  ApplyOption* apply = nullptr;    // null: --help
  RepeatOption* repeat = nullptr;  // null: left out when a job is submitted again
  InSbatch sbatch = {};
};

Status sbatch_name(const std::string& value, SubmitForm& form) {
  form.name = value;
  form.is_named = true;
  return success();
}

template <std::vector<std::string> SubmitForm::*Field>
Status add_item(const std::string& value, SubmitForm& form) {
  (form.*Field).push_back(value);
  return success();
}

template <std::optional<std::uint64_t> SubmitForm::*Field>
Status set_time(const std::string& value, SubmitForm& form) {
  auto time = parse_time(value);
  if (!time) return time.error();
  form.*Field = *time;
  return success();
}

Status set_pools(const std::string& value, SubmitForm& form) {
  form.home_pools_only = false;
  return set_field<&SubmitForm::pools>(value, form);
}

// A number alone would be MiB, as for --mem, and nobody means that.
Status set_gpu_memory(const std::string& value, SubmitForm& form) {
  const bool has_unit = !value.empty() && std::isdigit(static_cast<unsigned char>(value.back())) == 0;
  const auto bytes = parse_memory(value);
  if (!bytes) return bytes.error();
  if (!has_unit && *bytes < (1u << 30)) return usage_error(tr("'{}' has no unit: write a size as in 80G", value));
  form.gpu_memory_bytes = *bytes;
  return success();
}

Status set_pflops(const std::string& value, SubmitForm& form) {
  auto amount = parse_amount(value);
  if (!amount) return amount.error();
  form.pflops = *amount;
  return success();
}

Status set_within(const std::string& value, SubmitForm& form) {
  auto amount = parse_latency(value);
  if (!amount) return amount.error();
  form.within_s = *amount;
  return success();
}

Status set_dependencies(const std::string& value, SubmitForm& form) {
  auto words = parse_dependencies(value);
  if (!words) return words.error();
  form.dependencies = std::move(*words);
  return success();
}

Status add_dataset(const std::string& value, SubmitForm& form) {
  const auto colon = value.find(':');
  if (!parse_dataset_choice(value.substr(0, colon)) ||
      (colon != std::string::npos && value.substr(colon) != ":require" && value.substr(colon) != ":prefer"))
    return usage_error({ReasonCode::not_a_dataset, {{"text", value}}});
  form.datasets.push_back(value);
  return success();
}

Status add_port(const std::string& value, SubmitForm& form) {
  auto& ports = form.passed_through.ports;
  const auto all = ports ? *ports + "," + value : value;
  if (streams::port_names_in(all).empty()) return usage_error({ReasonCode::port_names_invalid, {{"detail", all}}});
  ports = all;
  return success();
}

// An empty name, as of a variable that is not set, must not start a plain job.
Status set_service(const std::string& value, SubmitForm& form) {
  form.service = value;
  return is_dataset_name(value) ? success() : usage_error({ReasonCode::service_name_invalid, {{"text", value}}});
}

// Without --requeue there is no next run to bring it to.
Status set_checkpoint(const std::string& value, SubmitForm& form) {
  if (value.empty() || value.starts_with('/') || value.find("..") != std::string::npos)
    return usage_error({ReasonCode::not_inside_folder, {{"text", value}}});
  form.checkpoint = value.ends_with('/') ? value.substr(0, value.size() - 1) : value;
  form.requeue = true;
  return success();
}

OptionValues repeat_retries(const JobRequest& request, const JobPayload& /*payload*/) {
  if (request.retries.allowed == 0) return {};
  return {std::to_string(request.retries.allowed)};
}

Status set_reclaimable(const std::string& value, SubmitForm& form) {
  form.least_notice_s = 0;
  return value.empty() || parse_duration_s(value) == 0u ? success()
                                                        : set_time<&SubmitForm::least_notice_s>(value, form);
}

Status add_output_dataset(const std::string& value, SubmitForm& form) {
  const auto name = value.substr(0, value.find('='));
  const auto folder = (std::filesystem::path(value.substr(std::min(value.size(), name.size() + 1))) / "")
                          .lexically_normal()
                          .parent_path();
  if (!is_dataset_name(name) || folder.empty() || folder.is_absolute() || *folder.begin() == "..")
    return usage_error({ReasonCode::not_output_dataset, {{"text", value}}});
  form.output_datasets[name] = folder;
  return success();
}

template <std::string SubmitForm::*Field>
Status set_workspace(const std::string& value, SubmitForm& form) {
  if (!is_dataset_name(value)) return usage_error({ReasonCode::workspace_name_invalid, {{"text", value}}});
  form.*Field = value;
  return success();
}

Status set_idle(const std::string& value, SubmitForm& form) {
  const auto time = value == "never" || value == "0" ? std::uint64_t{0} : parse_time(value);
  if (!time) return time.error();
  form.passed_through.idle_s = static_cast<std::uint32_t>(std::min<std::uint64_t>(*time, UINT32_MAX));
  return success();
}

Status one_of(const std::string& value, std::initializer_list<const char*> known, std::string& into) {
  std::string words;
  for (const auto* word : known) {
    if (value == word) {
      into = value;
      return success();
    }
    words += (words.empty() ? "" : ", ") + std::string(word);
  }
  return usage_error({ReasonCode::choice_unknown, {{"text", value}, {"words", words}}});
}

constexpr SubmitOption settings[] = {
    {{"name", 'J', "NAME", N_("the job's name (default: the name of the script or command)")},
     set_field<&SubmitForm::name>,
     nullptr,
     {"job-name", "SBATCH_JOB_NAME", sbatch_name}},
    {{"account", 'A', "NAME", N_("the budget that pays for the job (default: your default budget)")},
     set_field<&PassedOptions::account>,
     repeat_field<&JobHome::billing_account>,
     {"account", "SBATCH_ACCOUNT"}},
    {{"gpus", 'G', "N", N_("accelerators of the whole job, spread evenly over its nodes; or MODEL:N")},
     [](const std::string& v, SubmitForm& f) { return set_gpus(v, &SubmitForm::gpus, f); },
     nullptr,
     {"gpus", "SBATCH_GPUS", sbatch_accelerators<&SubmitForm::gpus>}},
    {{"gpu", 0, "MODEL[,MODEL…]",
      N_("acceptable models for --gpus or --pflops, most preferred first: a100,h800,ascend910b")},
     set_field<&SubmitForm::models>},
    {{"gpu-memory", 0, "SIZE", N_("the least memory of each accelerator: 80G")}, set_gpu_memory, repeat_gpu_memory},
    {{"variant", 0, "MODEL:SETTING", N_("for one model, or cpu: image=REF, script=FILE or env=NAME=VALUE; repeatable")},
     add_variant},
    {{"arch", 0, "ARCH[,ARCH…]",
      N_("only pools of these architectures: x86_64, aarch64, any (default: those of the job's programs)")},
     set_architectures,
     repeat_field<&ResourceRequest::architectures>},
    {{"pflops", 0, "X",
      N_("FP16 compute power in PFLOPS; the speed of the pool decides how many accelerators that takes")},
     set_pflops,
     repeat_pflops},
    {{"nodes", 'N', "N", N_("nodes (default 1)")}, set_field<&SubmitForm::nodes>, nullptr, {"nodes", "", sbatch_nodes}},
    {{"ntasks", 'n', "N", N_("tasks over all nodes")}, set_field<&SubmitForm::tasks>, nullptr, {"ntasks"}},
    {{"cpus", 'c', "N", N_("cores of each task (default 1)")},
     set_field<&SubmitForm::cpus_per_task>,
     nullptr,
     {"cpus-per-task"}},
    {{"mem", 0, "SIZE", N_("memory of each node: 16G, 512M")},
     [](const std::string& v, SubmitForm& f) { return set_memory(v, &SubmitForm::memory_bytes, f); },
     nullptr,
     {"mem", "SBATCH_MEM_PER_NODE", sbatch_memory}},
    {{"exclusive", 0, "", N_("whole nodes, shared with no other job")},
     set_field<&SubmitForm::exclusive>,
     repeat_field<&ResourceRequest::exclusive>,
     {.name = "exclusive", .variable = "SBATCH_EXCLUSIVE", .apply = sbatch_exclusive, .may_lack_value = true}},
    {{"pool", 'p', "POOL[,POOL…]", N_("preferred pools (Slurm's --partition); the job can still run in others")},
     set_pools,
     repeat_pools,
     {"partition", "SBATCH_PARTITION", sbatch_partition}},
    {{"time", 't', "TIME", N_("time limit: 2h, 90 (minutes), HH:MM:SS, D-HH:MM:SS (default 1h)")},
     set_time<&SubmitForm::time_s>,
     nullptr,
     {"time", "SBATCH_TIMELIMIT", sbatch_time}},
    {{"image", 0, "REF",
      N_("run in this container image: python:3.12, REGISTRY/NAME:TAG, FILE.sif, FILE.sqsh, oci-archive:FILE or "
         "docker-archive:FILE")},
     set_image},
    {{"container-image", 0, "REF", N_("the same as --image, as Pyxis spells it")},
     set_image,
     nullptr,
     {.name = "container-image", .is_later = true}},
    {{"container-workdir", 0, "DIR", N_("start in this folder of the image")},
     set_image_workdir,
     repeat_field<&LaunchOptions::image_workdir>,
     {.name = "container-workdir", .is_later = true}},
    {{"container-writable", 0, "", N_("only hosts where the job can write in its image; the changes end with the job")},
     set_image_writing<true>,
     repeat_field<&LaunchOptions::writes_image>,
     {.name = "container-writable", .is_later = true}},
    {{"container-readonly", 0, "", N_("keep the image read-only at every host")},
     set_image_writing<false>,
     repeat_field<&LaunchOptions::keeps_image>,
     {.name = "container-readonly", .is_later = true}},
    {{"container-remap-root", 0, "", N_("be root inside the image, with no more rights at the host")},
     set_field<&LaunchOptions::is_root_inside>,
     repeat_field<&LaunchOptions::is_root_inside>,
     {.name = "container-remap-root", .is_later = true}},
    {{"container-entrypoint", 0, "", N_("start the script through the image's ENTRYPOINT")},
     set_field<&LaunchOptions::runs_entrypoint>,
     repeat_field<&LaunchOptions::runs_entrypoint>,
     {.name = "container-entrypoint", .is_later = true}},
    {{"setup", 0, "COMMAND", N_("run this shell command before the script: 'pip install -r requirements.txt'")},
     set_setup,
     repeat_field<&LaunchOptions::setup>},
    {{"reach", 0, "", N_("run only where hansa shell and hansa forward may enter the job")},
     set_field<&LaunchOptions::reach>,
     repeat_field<&LaunchOptions::reach>},
    {{"port", 0, "NAME", N_("as --reach, and give the job a free port in $HANSA_PORT_NAME; repeatable")},
     add_port,
     repeat_field<&LaunchOptions::ports>},
    {{"label", 0, "LABEL", N_("a label that the site must have: apptainer, 'cuda>=12'; repeatable")},
     add_item<&SubmitForm::labels>,
     repeat_labels},
    {{"region", 0, "PATH", N_("only sites in this region: cn/east")},
     set_field<&SubmitForm::region>,
     repeat_field<&PlacementWishes::region>},
    {{"within", 0, "LATENCY", N_("only sites within this round trip: 10ms")}, set_within, repeat_within},
    {{"sites", 0, "SITE[,SITE…]", N_("only these sites")},
     set_field<&SubmitForm::sites>,
     repeat_field<&PlacementWishes::sites>},
    {{"travel", 0, "CHOICE",
      N_("whether the job may leave this site: always, never, or auto (default): if it needs nothing here")},
     [](const std::string& v, SubmitForm& f) {
       return one_of(v, {"always", "never", "auto"}, f.travel);
     }},
    {{"exclude", 'x', "SITE[,SITE…]", N_("never these sites")},
     set_field<&SubmitForm::excluded>,
     repeat_field<&PlacementWishes::excluded>},
    {{"dataset", 0, "NAME[:require]",
      N_("bring your data set, or prefer or require sites that hold one; its path is in HANSA_DATASET_NAME; "
         "repeatable")},
     add_dataset,
     repeat_datasets},
    {{"output-dataset", 0, "NAME=FOLDER",
      N_("when the job completes, make this folder of it a new version of your data set; repeatable")},
     add_output_dataset,
     repeat_output_datasets},
    {{"workspace", 0, "NAME",
      N_("a home of yours that keeps its files between jobs, at any site; one job has it at a time")},
     set_workspace<&SubmitForm::workspace>,
     repeat_workspace},
    {{"workspace-copy", 0, "NAME",
      N_("run in a copy of this workspace; the files that the job changes are its results")},
     set_workspace<&SubmitForm::workspace_copy>,
     repeat_workspace_copy},
    {{"serve", 0, "NAME",
      N_("keep the job running as a service with a lasting address; its server listens on $HANSA_PORT_API")},
     set_service},
    {{"replicas", 0, "N", N_("with --serve: how many copies of the server run (default 1, or as before in an update)")},
     set_field<&SubmitForm::replicas>},
    {{"health", 0, "PATH", N_("with --serve: a replica gets requests while this path answers with success: /health")},
     set_field<&SubmitForm::health_path>},
    {{"start-timeout", 0, "TIME", N_("with --serve: how long a replica may take to become ready (default 20m)")},
     set_time<&SubmitForm::start_timeout_s>},
    {{"sticky", 0, "", N_("with --serve: keep the requests of each key at one replica, for servers with sessions")},
     set_field<&SubmitForm::is_sticky>},
    {{"allow-origin", 0, "URL",
      N_("with --serve: let web pages of this origin call the service: https://app.example.org; repeatable")},
     add_item<&SubmitForm::allowed_origins>},
    {{"idle", 0, "TIME",
      N_("stop the job after this time without input or work, or never (default: 30m for notebooks, else never)")},
     set_idle,
     repeat_idle},
    {{"mount", 0, "SOURCE[:PATH][:rw]",
      N_("show a folder, a file or a data set to the job, by default at its own path; changes to :rw come home; "
         "repeatable")},
     add_mount,
     repeat_mounts},
    {{"prefer", 0, "WISH", N_("fastest, cheapest, greenest or local; the default weighs time against cost")},
     [](const std::string& v, SubmitForm& f) {
       return one_of(v, {"fastest", "cheapest", "local", "greenest"}, f.prefer);
     },
     repeat_prefer},
    {{"deadline", 0, "TIME",
      N_("take the cheapest place and hour that ends the job by then: 8h, 07:00, 2026-12-24T18:00")},
     set_deadline,
     repeat_deadline,
     {"deadline", "", sbatch_deadline}},
    {{"max-cost", 0, "AMOUNT", N_("the most that all runs, tasks and descendants of the job may cost together")},
     set_max_cost,
     repeat_max_cost},
    {{"speed", 0, "MODEL=FACTOR",
      N_("how much faster the job runs on a model than on the others: h800=2.5; repeatable")},
     add_speeds,
     repeat_speeds},
    {{"on-partition", 0, "CHOICE",
      N_("if the host stops answering: wait (default), or rerun elsewhere when the lease has run out")},
     [](const std::string& v, SubmitForm& f) {
       return one_of(v, {"wait", "rerun"}, f.on_partition);
     },
     repeat_on_partition},
    {{"lease", 0, "TIME",
      N_("with --on-partition rerun: how long the job may run without contact to this site (default 40m)")},
     set_time<&SubmitForm::lease_s>,
     repeat_lease},
    {{"requeue", 0, "", N_("run the job again, at any site, if its node fails or it is preempted")},
     set_field<&SubmitForm::requeue>,
     repeat_field<&JobRequest::requeue>,
     {"requeue", "SBATCH_REQUEUE"}},
    {{"retries", 0, "N",
      N_("run the job again up to N times if it fails or reaches its time limit; implies --requeue")},
     set_field<&SubmitForm::retries>,
     repeat_retries},
    {{"reclaimable", 0, "[=NOTICE]",
      N_("pay less where a site lends, and leave when its owner needs the machines, after at least this notice; "
         "implies --requeue")},
     set_reclaimable,
     repeat_reclaimable},
    {{"checkpoint", 0, "DIR",
      N_("a folder inside the job's folder that the next run gets back; HANSA_CHECKPOINT has its path; implies "
         "--requeue")},
     set_checkpoint,
     repeat_field<&JobRequest::checkpoint>},
    {{"input", 0, "PATH", N_("a file, folder or pattern below the current folder to send with the job; repeatable")},
     add_item<&SubmitForm::inputs>},
    {{"workdir", 0, "DIR",
      N_("send this folder with the job, and start the job in it; .hansaignore, as .gitignore, names what stays here")},
     set_field<&SubmitForm::workdir>},
    {{"links", 0, "CHOICE",
      N_("links out of the files that are sent: follow (default) sends what they lead to, keep leaves them out, skip "
         "leaves out all links")},
     [](const std::string& v, SubmitForm& f) {
       return one_of(v, {"follow", "keep", "skip"}, f.links);
     }},
    {{"in-place", 0, "", N_("start in the current folder and leave the results there, as sbatch does")},
     set_field<&SubmitForm::in_folder>},
    {{"as-guest", 0, "", N_("run as a guest also at this site: in its sandbox, and not under your account")},
     set_field<&SubmitForm::as_guest>},
    {{"strict", 0, "",
      N_("refuse the submission if a link would be followed or a file left out, other than by .hansaignore")},
     set_field<&SubmitForm::strict>},
    {{"output", 0, "GLOB",
      N_("files to bring back, which hansa fetch then gets: 'frames/*.png'; repeatable. In #SBATCH lines --output "
         "names the stdout "
         "file instead, as in Slurm")},
     add_item<&SubmitForm::outputs>},
    {{"stdout", 'o', "FILE", N_("the file to which hansa fetch writes standard output (Slurm's -o)")},
     [](const std::string& v, SubmitForm& f) { return set_stream(v, &SubmitForm::stdout_path, f); },
     repeat_field<&JobPayload::stdout_path>,
     {"output", "SBATCH_OUTPUT", set_field<&SubmitForm::stdout_path>}},
    {{"stderr", 'e', "FILE", N_("the file to which hansa fetch writes standard error (Slurm's -e)")},
     [](const std::string& v, SubmitForm& f) { return set_stream(v, &SubmitForm::stderr_path, f); },
     repeat_field<&JobPayload::stderr_path>,
     {"error", "SBATCH_ERROR", set_field<&SubmitForm::stderr_path>}},
    {{"array", 'a', "INDICES", N_("submit many tasks as one job: 1-100, 0,3,7-9, 1-9:2; %10 runs at most ten at once")},
     set_array,
     nullptr,
     {"array", "SBATCH_ARRAY_INX", sbatch_array}},
    {{"dependency", 'd', "LIST", N_("afterok:ID[:ID…], afterany:…, afternotok:…, after:…, aftercorr:…, singleton")},
     set_dependencies,
     nullptr,
     {"dependency", "", sbatch_dependency}},
    {{"hold", 'H', "", N_("hold the job until hansa release")}, set_field<&SubmitForm::held>, nullptr, {"hold"}},
    {{"export", 0, "WORDS", N_("the environment to send: ALL (default), NONE, or names and NAME=VALUE")},
     set_field<&SubmitForm::export_words>,
     nullptr,
     {"export", "SBATCH_EXPORT"}},
    {{"propagate", 0, "LIMITS", N_("the soft limits (ulimit) that the job inherits: ALL, NONE, or names")},
     sbatch_propagate,
     nullptr,
     {.name = "propagate", .may_lack_value = true}},
    {{"wrap", 0, "COMMAND", N_("run this shell command instead of a script")},
     set_field<&SubmitManner::wrap>,
     nullptr,
     {"wrap"}},
    {{"parsable", 0, "", N_("print only the job's id")}, set_field<&SubmitManner::parsable>, nullptr, {"parsable"}},
    {{"wait", 'W', "", N_("wait until the job has ended, and exit with its exit code")},
     set_field<&SubmitManner::wait>,
     nullptr,
     {"wait", "SBATCH_WAIT"}},
    {{"test-only", 0, "", N_("submit nothing; print which sites offer to run the job, when and at what price")},
     set_field<&SubmitManner::test_only>,
     nullptr,
     {"test-only"}},
    {{"idempotency-key", 0, "KEY",
      N_("a repeated submission with the same key creates no second job (default: a random key)")},
     set_field<&SubmitManner::idempotency_key>},
    {{"json", 0, "", N_("print the daemon's answer in JSON")}, set_field<&SubmitManner::json>},
    {{"help", 0, "", N_("print this help")}, nullptr},
};

}  // namespace

std::span<const Option> submit_options() {
  static const auto options = [] {
    std::vector<Option> list;
    for (const auto& entry : settings) list.push_back(entry.option);
    return list;
  }();
  return options;
}

std::vector<SbatchOption> options_shared_with_sbatch() {
  std::vector<SbatchOption> options;
  for (const auto& [own, apply, repeat, sbatch] : settings) {
    if (sbatch.name.empty()) continue;
    const auto value = own.value.empty() ? SbatchValue::none : SbatchValue::needed;
    options.push_back({sbatch.name, own.letter, sbatch.may_lack_value ? SbatchValue::optional : value,
                       SbatchFate::honoured, sbatch.variable, sbatch.apply ? sbatch.apply : apply, sbatch.is_later});
  }
  return options;
}

std::vector<NamedOption> options_to_submit_again(const JobRequest& request, const JobPayload& payload) {
  // The API's order in release 0.3.0. Later options follow, and need no entry.
  static constexpr std::string_view order[] = {
      "pflops",   "arch",       "pool",         "exclusive", "label",   "prefer",  "speed",
      "deadline", "max-cost",   "region",       "within",    "sites",   "exclude", "dataset",
      "requeue",  "checkpoint", "on-partition", "lease",     "account", "stdout",  "stderr"};
  std::vector<NamedOption> options;
  for (const auto& entry : settings) {
    if (!entry.repeat) continue;
    for (auto& value : entry.repeat(request, payload))
      options.push_back({std::string(entry.option.name), std::move(value)});
  }
  std::ranges::stable_sort(
      options, {}, [](const NamedOption& each) { return std::ranges::find(order, std::string_view(each.name)); });
  return options;
}

Status apply_submit_option(const std::string& name, const std::string& value, SubmitForm& form) {
  const auto* entry =
      std::find_if(std::begin(settings), std::end(settings), [&](const auto& e) { return e.option.name == name; });
  if (entry == std::end(settings) || !entry->apply) return success();
  auto applied = entry->apply(value, form);
  return applied ? success() : Status(usage_error(concerning("--" + name, applied.error())));
}

Status set_gpus(const std::string& value, std::optional<std::uint32_t> SubmitForm::*which, SubmitForm& form) {
  auto word = parse_gpus(value);
  if (!word) return word.error();
  form.gpus.reset();
  form.gpus_per_node.reset();
  form.gpus_per_task.reset();
  std::erase_if(form.as_typed, [](const auto& option) { return option.first.starts_with("gpus"); });
  form.*which = word->count;
  if (!word->model.empty()) form.models = {word->model};
  return success();
}

Status set_array(const std::string& value, SubmitForm& form) {
  if (auto checked = check_array_text(value); !checked) return checked;
  form.array = value;
  return success();
}

Status set_stream(const std::string& value, std::string SubmitForm::*which, SubmitForm& form) {
  if (value.empty()) return usage_error(ReasonCode::stream_name_empty);
  form.*which = value;
  return success();
}

Status set_memory(const std::string& value, std::optional<std::uint64_t> SubmitForm::*which, SubmitForm& form) {
  auto bytes = parse_memory(value);
  if (!bytes) return bytes.error();
  form.memory_bytes.reset();
  form.memory_bytes_per_cpu.reset();
  form.memory_bytes_per_gpu.reset();
  form.whole_memory = false;
  constexpr std::uint64_t mib = 1u << 20;
  form.*which = (*bytes + mib - 1) / mib * mib;  // before it is multiplied by cores, as in Slurm
  return success();
}

}  // namespace hansa::client
