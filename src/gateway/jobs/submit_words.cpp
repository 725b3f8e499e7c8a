#include "src/gateway/jobs/submit_words.hpp"

#include <cmath>
#include <nlohmann/json.hpp>

#include "hansa/types/site_abilities.hpp"

namespace hansa::gateway {
namespace {

class SubmitWords {
 public:
  void add(const char* name, const std::string& value) {
    if (!value.empty()) words_.push_back({{"name", name}, {"value", value}});
  }
  void add_flag(const char* name, bool is_on) {
    if (is_on) words_.push_back({{"name", name}, {"value", ""}});
  }
  void add_list(const char* name, const std::vector<std::string>& items) {
    std::string list;
    for (const auto& item : items) list += (list.empty() ? "" : ",") + item;
    add(name, list);
  }
  void add_sites(const char* name, const std::vector<SiteName>& sites) {
    std::vector<std::string> names;
    for (const auto& site : sites) names.push_back(site.value);
    add_list(name, names);
  }
  const nlohmann::ordered_json& all() const { return words_; }

 private:
  nlohmann::ordered_json words_ = nlohmann::ordered_json::array();
};

void add_resource_words(const ResourceRequest& resources, SubmitWords& words) {
  if (resources.pflops > 0) words.add("pflops", nlohmann::json(resources.pflops).dump());
  words.add_list("arch", resources.architectures);
  if (!resources.home_pools_only) words.add_list("pool", resources.pools);
  words.add_flag("exclusive", resources.exclusive);
  for (const auto& label : resources.labels) {
    if (!label.starts_with(ability_prefix)) words.add("label", label);
  }
}

// Slurm's kind of deadline is left out: no #HANSA line has its meaning.
void add_ranking_words(const JobRequest& request, SubmitWords& words) {
  const auto& wishes = request.wishes;
  if (wishes.greenest || wishes.prefer != Prefer::fastest)
    words.add("prefer", wishes.greenest ? "greenest" : std::string(to_word(wishes.prefer)));
  std::vector<std::string> speeds;
  speeds.reserve(wishes.speeds.size());
  for (const auto& speed : wishes.speeds) speeds.push_back(speed.model + "=" + nlohmann::json(speed.factor).dump());
  words.add_list("speed", speeds);
  if (wishes.deadline.known() && !wishes.start_by.known()) words.add("deadline", format_utc_seconds(wishes.deadline));
  const auto& caps = request.home->cost_caps;
  if (!caps.empty()) words.add("max-cost", format_amount(caps.back().amount));
}

void add_wish_words(const PlacementWishes& wishes, SubmitWords& words) {
  words.add("region", wishes.region);
  if (wishes.within > Duration{0})
    words.add("within", std::to_string(std::llround(seconds(wishes.within) * 1e6)) + "us");
  words.add_sites("sites", wishes.sites);
  words.add_sites("exclude", wishes.excluded);
  for (const auto& dataset : wishes.datasets) words.add("dataset", dataset.name + (dataset.required ? ":require" : ""));
}

void add_failure_words(const JobRequest& request, SubmitWords& words) {
  words.add_flag("requeue", request.requeue);
  words.add("checkpoint", request.checkpoint);
  if (request.on_partition != OnPartition::rerun) return;
  words.add("on-partition", "rerun");
  words.add("lease", std::to_string(std::llround(seconds(request.lease))) + "s");
}

}  // namespace

nlohmann::ordered_json submit_words_json(const JobRequest& request, const JobPayload& payload) {
  SubmitWords words;
  add_resource_words(request.resources, words);
  add_ranking_words(request, words);
  add_wish_words(request.wishes, words);
  for (const auto& volume : request.volumes) {
    if (volume.kind == VolumeKind::dataset) words.add("dataset", volume.name + "@" + std::to_string(volume.version));
  }
  add_failure_words(request, words);
  words.add("account", request.home->billing_account);
  words.add("stdout", payload.stdout_path);
  words.add("stderr", payload.stderr_path);
  return words.all();
}

}  // namespace hansa::gateway
