#include "src/backends/kubernetes/pod_view.hpp"

#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/template_wishes.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

constexpr const char* claim_volume = "hansa-claim";

Json whole_claim() {
  return {{"name", claim_volume}, {"mountPath", in_pod::claim}};
}

// Mounts the source as a subPath of the innermost volume that holds it. If none does, the cluster refuses the pod.
Json mount_of(const Bind& bind, const Json& volumes) {
  Json holder{{"name", "not-mounted-by-the-template"}};
  for (const auto& each : volumes) {
    const auto path = string_at(each, {"mountPath"});
    if (path.size() > string_at(holder, {"mountPath"}).size() && path_is_within(bind.source, path)) holder = each;
  }
  std::filesystem::path part = string_at(holder, {"subPath"});
  part /= std::filesystem::path(bind.source.substr(string_at(holder, {"mountPath"}).size())).relative_path();
  return {{"name", holder["name"]},
          {"mountPath", bind.path},
          {"subPath", part.string()},
          {"readOnly", bind.kind != Bind::writable}};
}

// A path that the template or the user mounts, such as /etc/passwd or /etc/hosts, is not replaced by Hansa's file.
void add_view_mounts(const RunView& view, Json& job) {
  auto volumes = job["volumeMounts"];
  volumes.push_back(whole_claim());
  for (const auto& bind : view.mounts.brought) {
    if (bind.source != bind.path) job["volumeMounts"].push_back(mount_of(bind, volumes));
  }
  for (const auto& bind : view.mounts.of_host) {
    const auto is_there = [&](const Json& each) { return string_at(each, {"mountPath"}) == bind.path; };
    if (std::ranges::none_of(array_at(job, {"volumeMounts"}), is_there))
      job["volumeMounts"].push_back(mount_of(bind, volumes));
  }
}

void add_claim(const PodPlan& plan, Json& spec) {
  if (plan.claimed.empty()) return;
  spec["volumes"].push_back(
      {{"name", claim_volume}, {"persistentVolumeClaim", {{"claimName", plan.claim}, {"readOnly", true}}}});
  for (const auto& volume : plan.claimed) {
    const auto path = in_pod::claim + ("/" + volume.name);
    spec["containers"][0]["volumeMounts"].push_back(
        mount_of({Bind::read_only, path, path}, Json::array({whole_claim()})));
  }
}

// The Pod Security Standard "baseline" allows these capabilities. The agent gets them too, to read all the job writes.
void run_as_root(const Json& pod_template, Json& spec) {
  spec["securityContext"].erase("runAsNonRoot");
  for (const std::size_t container : {0, 1}) {
    auto& security = spec["containers"][container]["securityContext"];
    security["runAsUser"] = 0;
    if (json_at(pod_template, {"spec", "securityContext", "runAsGroup"}).is_null()) security.emplace("runAsGroup", 0);
    auto added = array_at(security, {"capabilities", "add"});
    added.insert(added.end(), {"CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "SETGID", "SETUID"});
    security["capabilities"]["add"] = added;
  }
}

Json variable_of_names(const char* name, const std::vector<ClaimedVolume>& volumes) {
  std::string names;
  for (const auto& volume : volumes) names += volume.name + " ";
  return {{"name", name}, {"value", names}};
}

void leave_queues(Json& pod) {
  for (const char* key : {"schedulerName", "schedulingGates", "resourceClaims", "initContainers"})
    pod["spec"].erase(key);
  for (const char* part : {"labels", "annotations"}) {
    auto marks = object_at(pod, {"metadata", part});
    std::erase_if(marks, [](const auto& mark) {
      const auto has = [&](const char* word) { return mark.first.contains(word); };
      return has("kueue.") || has("volcano.") || has("scheduling.") || has(run_annotation) || has(place_annotation);
    });
    pod["metadata"][part] = marks;
  }
}

}  // namespace

Json with_view(Json pod, const PodPlan& plan, const PodPool& pool) {
  auto& spec = pod["spec"];
  // The kubelet starts the job's container only when this hook has ended, so the sources of its mounts exist by then.
  spec["containers"][0]["lifecycle"]["postStart"]["exec"]["command"] = Json::array({in_pod::loader, "--await-files"});
  add_view_mounts(plan.view, spec["containers"][1]);
  add_claim(plan, spec);
  if (plan.keeps_image) spec["containers"][1]["securityContext"]["readOnlyRootFilesystem"] = true;
  if (user_of_pods(pool.pod_template) == 0) run_as_root(pool.pod_template, spec);
  for (const char* key : keys_that_share_processes) spec.erase(key);
  // The scheduler never puts two pods with the same hostPort on one node, so this also spreads a job's pods.
  for (int i = 0; plan.first_port > 0 && i < ports_per_run; ++i)
    spec["containers"][1]["ports"].push_back(
        {{"containerPort", plan.first_port + i}, {"hostPort", plan.first_port + i}});
  return pod;
}

Json filler_manifest(Json pod, const Filler& filler) {
  leave_queues(pod);
  pod["metadata"]["name"] = filler.name;
  auto& spec = pod["spec"];
  auto agent = spec["containers"][0];
  agent.erase("lifecycle");
  if (!filler.image.empty()) agent.update({{"image", filler.image}, {"imagePullPolicy", "IfNotPresent"}});
  for (auto& variable : agent["env"]) {
    if (string_at(variable, {"name"}) == "HANSA_POD_NAME") variable["value"] = filler.name;
    if (string_at(variable, {"name"}) == "HANSA_POD_SECRET") variable["value"] = filler.secret;
  }
  agent["env"].push_back(variable_of_names("HANSA_POD_FILLS", filler.fills));
  agent["env"].push_back(variable_of_names("HANSA_POD_REMOVES", filler.removes));
  std::erase_if(agent["volumeMounts"].get_ref<Json::array_t&>(), [](const Json& mount) {
    return string_at(mount, {"name"}) == claim_volume || !path_is_within(string_at(mount, {"mountPath"}), in_pod::root);
  });
  agent["volumeMounts"].push_back(whole_claim());
  spec["containers"] = Json::array({agent});
  for (auto& volume : spec["volumes"]) {
    if (string_at(volume, {"name"}) == claim_volume) volume["persistentVolumeClaim"]["readOnly"] = false;
  }
  auto& security = spec["securityContext"];  // a new claim belongs to root, so the filler needs an fsGroup
  security.emplace("fsGroup", json_at(security, {"runAsGroup"}));
  security.emplace("fsGroupChangePolicy", "OnRootMismatch");
  return pod;
}

}  // namespace hansa::kubernetes
