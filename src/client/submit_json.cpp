#include "src/client/submit_json.hpp"

#include <nlohmann/json.hpp>

namespace hansa::client {

using Json = nlohmann::ordered_json;

static Json spread_json(const Spread& spread) {
  Json json{{"parts", spread.parts}};
  if (spread.nodes_max > 0) json["nodes_max"] = spread.nodes_max;
  if (spread.accelerators) json["accelerators"] = true;
  if (spread.memory) json["memory"] = true;
  if (spread.grows) json["grows"] = true;
  return json;
}

Json resources_json(const SubmitForm& form, const NodeShape& shape) {
  Json json{{"nodes", shape.nodes}, {"cores_per_node", shape.cores}};
  if (shape.accelerators > 0) json["accelerators_per_node"] = shape.accelerators;
  if (shape.memory_bytes > 0) json["memory_bytes_per_node"] = shape.memory_bytes;
  if (form.pflops) json["pflops"] = *form.pflops;
  if (!form.models.empty()) json["models"] = form.models;
  auto labels = form.labels;
  labels.insert(labels.end(), form.features.begin(), form.features.end());
  if (!labels.empty()) json["labels"] = labels;
  if (form.time_s) json["time_limit_s"] = *form.time_s;
  if (form.exclusive) json["exclusive"] = true;
  if (!form.pools.empty()) json["pools"] = form.pools;
  if (!form.pools.empty() && form.home_pools_only) json["home_pools_only"] = true;
  if (form.whole_memory) json["whole_memory"] = true;
  if (shape.spread != Spread{}) json["spread"] = spread_json(shape.spread);
  return json;
}

Json placement_json(const SubmitForm& form) {
  Json json = Json::object();
  if (form.passed_through.contains("chdir")) json["prefer"] = "local";  // where that folder is
  if (!form.prefer.empty()) json["prefer"] = form.prefer;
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

}  // namespace hansa::client
