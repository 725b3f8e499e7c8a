#include "src/api/job_options/submit_json.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/host_list.hpp"
#include "hansa/types/option_texts.hpp"
#include "hansa/types/url_password.hpp"
#include "src/api/job_options/variant_options.hpp"
#include "src/api/json/json_script.hpp"
#include "src/api/json/launch_labels.hpp"
#include "src/api/json/secret_variables.hpp"

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

// Adds the layout of the job's tasks, which the host needs to set SLURM_NTASKS or to call its own sbatch.
PassedOptions passed_on(const SubmitForm& form, const NodeShape& shape) {
  auto passed = form.passed_through;
  auto& words = passed.words;
  words.insert(form.as_typed.begin(), form.as_typed.end());
  words["ntasks"] = std::to_string(shape.tasks);
  passed.tasks_implied = !form.tasks && !form.tasks_per_node && shape.tasks == shape.nodes;
  passed.tasks_by_node = shape.spread.grows && form.tasks.value_or(0) == 0 && form.tasks_per_node.value_or(0) > 0;
  passed.overcommit = form.overcommit;
  if (auto listed = form.tasks == shape.nodes ? listed_nodes(form) : std::vector<std::string>();
      shape.nodes < listed.size()) {
    listed.resize(shape.nodes);  // sbatch shortens the list in the same way
    words["nodelist"] = compact_host_list(listed);
  }
  if (form.tasks_per_gpu) words["ntasks-per-gpu"] = std::to_string(*form.tasks_per_gpu);
  if (form.cpus_per_gpu) words["cpus-per-gpu"] = std::to_string(*form.cpus_per_gpu);
  if (form.cpus_min) words["mincpus"] = std::to_string(*form.cpus_min);
  if (form.memory_bytes_per_gpu) words["mem-per-gpu"] = std::to_string(*form.memory_bytes_per_gpu >> 20) + "M";
  if (form.tasks_per_node) words["ntasks-per-node"] = std::to_string(*form.tasks_per_node);
  if (form.cpus_per_task) words["cpus-per-task"] = std::to_string(*form.cpus_per_task);
  if (!form.cpus_per_task && form.cpus_per_gpu && form.gpus_per_task) {
    words["cpus-per-task"] = std::to_string(std::uint64_t{*form.cpus_per_gpu} * *form.gpus_per_task);
    passed.cores_implied = true;
  }
  if (form.memory_bytes_per_cpu) words["mem-per-cpu"] = std::to_string(*form.memory_bytes_per_cpu >> 20) + "M";
  return passed;
}

void add_files(const SubmitForm& form, Json& json) {
  if (!form.chdir.empty()) json["workdir"] = form.chdir;
  if (!form.outputs.empty()) json["outputs"] = form.outputs;
  if (!form.stdout_path.empty()) json["stdout_path"] = form.stdout_path;
  if (!form.stderr_path.empty()) json["stderr_path"] = form.stderr_path;
}

bool has_value(const char* const* environment, const std::string& name, const std::string& value) {
  for (; *environment != nullptr; ++environment) {
    if (std::string_view(*environment).starts_with(name) && *environment == name + "=" + value) return true;
  }
  return false;
}

Json spread_json(const Spread& spread) {
  Json json{{"parts", spread.parts}};
  if (spread.nodes_max > 0) json["nodes_max"] = spread.nodes_max;
  if (spread.accelerators) json["accelerators"] = true;
  if (spread.memory) json["memory"] = true;
  if (spread.grows) json["grows"] = true;
  return json;
}

}  // namespace

// A site sends even secret variables if HANSA_EXPORT names them. So only a typed --export may add a user's secret.
std::map<std::string, std::string> variables_to_send(const Work& work, const SubmitForm& form) {
  auto variables = exported(form.export_words, work.environment);
  const auto typed = split(export_marker(form.only_typed().export_words), ',');
  const auto is_untyped_secret = [&](const std::string& name) {
    const auto variable = variables.find(name);
    return variable != variables.end() && std::ranges::count(typed, name) == 0 &&
           (gateway::is_secret_variable(name) || has_url_password(variable->second)) &&
           has_value(work.environment, name, variable->second);
  };
  std::string marker;
  for (const auto& name : split(export_marker(form.export_words), ',')) {
    if (!is_untyped_secret(name)) marker.append(marker.empty() ? "" : ",").append(name);
  }
  if (is_untyped_secret("HANSA_TOKEN")) variables.erase("HANSA_TOKEN");  // it gives access to the user's whole account
  if (!marker.empty()) variables["HANSA_EXPORT"] = marker;
  return variables;
}

Json resources_json(const SubmitForm& form, const NodeShape& shape) {
  Json json{{"nodes", shape.nodes}, {"cores_per_node", shape.cores}};
  if (form.gpu_memory_bytes && !form.pflops) json["accelerators_per_node"] = 1;
  if (shape.accelerators > 0) json["accelerators_per_node"] = shape.accelerators;
  if (shape.memory_bytes > 0) json["memory_bytes_per_node"] = shape.memory_bytes;
  if (form.pflops) json["pflops"] = *form.pflops;
  if (!form.models.empty()) json["models"] = form.models;
  if (form.architectures) json["architectures"] = *form.architectures;
  auto labels = form.labels;
  labels.insert(labels.end(), form.features.begin(), form.features.end());
  std::vector<std::string> images;
  if (!form.image.empty()) images.push_back(form.image);
  gateway::add_launch_labels(form.passed_through, images, labels);  // an older daemon does not add them itself
  if (!labels.empty()) json["labels"] = labels;
  if (form.time_s) json["time_limit_s"] = *form.time_s;
  if (form.exclusive) json["exclusive"] = true;
  if (!form.pools.empty()) json["pools"] = form.pools;
  if (!form.pools.empty() && form.home_pools_only) json["home_pools_only"] = true;
  if (form.gpu_memory_bytes) json["accelerator_memory_bytes"] = *form.gpu_memory_bytes;
  if (form.whole_memory) json["whole_memory"] = true;
  if (shape.spread != Spread{}) json["spread"] = spread_json(shape.spread);
  return json;
}

Json placement_json(const SubmitForm& form) {
  Json json = Json::object();
  if (form.passed_through.chdir) json["prefer"] = "local";  // the folder of --chdir is known to exist only here
  if (!form.prefer.empty()) json["prefer"] = form.prefer;
  if (!form.speeds.empty()) json["speeds"] = form.speeds;
  if (form.deadline_s > 0) json["deadline_ms"] = form.deadline_s * 1000;
  if (!form.region.empty()) json["region"] = form.region;
  if (form.within_s) json["within_s"] = *form.within_s;
  if (!form.sites.empty()) json["sites"] = form.sites;
  if (!form.excluded.empty()) json["exclude"] = form.excluded;
  for (const auto& word : form.datasets)
    json["datasets"].push_back({{"name", word.substr(0, word.find(':'))}, {"required", word.ends_with(":require")}});
  return json;
}

Json dependencies_json(const SubmitForm& form) {
  auto list = Json::array();
  for (const auto& word : form.dependencies) {
    Json item{{"kind", word.kind}};
    if (!word.job.empty()) item["job"] = word.job;
    if (word.delay_s > 0) item["delay_s"] = word.delay_s;
    if (word.alternative) item["alternative"] = true;
    list.push_back(std::move(item));
  }
  return list;
}

Json job_json(const Work& work, const SubmitForm& form, const NodeShape& shape) {
  Json json{{"name", form.name}, {"resources", resources_json(form, shape)}};
  if (auto placement = placement_json(form); !placement.empty()) json["placement"] = std::move(placement);
  if (form.cancel_at_deadline) json["cancel_at_deadline"] = true;
  if (!form.max_cost.empty()) json["max_cost"] = form.max_cost;
  if (!form.image.empty()) json["image"] = form.image;
  if (!form.on_partition.empty()) json["on_partition"] = form.on_partition;
  if (form.lease_s) json["lease_s"] = *form.lease_s;
  if (form.requeue) json["requeue"] = true;
  if (form.retries > 0U) json["retries"] = *form.retries;
  if (form.least_notice_s) json["reclaimable"] = true;
  if (form.least_notice_s > 0u) json["least_notice_s"] = *form.least_notice_s;
  if (!form.checkpoint.empty()) json["checkpoint"] = form.checkpoint;
  if (!form.workspace.empty()) json["workspace"] = form.workspace;
  if (!form.workspace_copy.empty()) json["workspace_copy"] = form.workspace_copy;
  for (const auto& [name, folder] : form.output_datasets)
    json["output_datasets"].push_back({{"name", name}, {"folder", folder}});
  if (!form.dependencies.empty()) json["dependencies"] = dependencies_json(form);
  if (!form.service.empty()) json["service"]["name"] = form.service;
  if (form.replicas) json["service"]["replicas"] = *form.replicas;
  if (!form.health_path.empty()) json["service"]["health_path"] = form.health_path;
  if (form.start_timeout_s) json["service"]["start_timeout_s"] = *form.start_timeout_s;
  if (form.is_sticky) json["service"]["sticky"] = true;
  if (!form.allowed_origins.empty()) json["service"]["allowed_origins"] = form.allowed_origins;
  if (!form.array.empty()) json["array"] = form.array;
  if (form.begin_after_s > 0) json["begin_after_s"] = form.begin_after_s;
  if (form.as_guest) json["as_guest"] = true;
  if (form.held) json["held"] = true;
  if (!work.script.empty()) gateway::add_script(json, work.script);
  if (!work.arguments.empty()) json["arguments"] = work.arguments;
  json.get_ref<Json::object_t&>().reserve(json.size() + 16);  // growing would copy the script and the environment
  json["environment"] = variables_to_send(work, form);
  if (!form.variants.empty()) json["variants"] = variants_json(form);
  if (form.travel == "always" || form.travel == "never") json["needs"]["travel"] = form.travel;
  add_files(form, json);
  json["passed_through"] = option_texts(passed_on(form, shape));
  return json;
}

}  // namespace hansa::client
