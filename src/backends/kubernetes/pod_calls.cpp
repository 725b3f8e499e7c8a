#include "src/backends/kubernetes/pod_calls.hpp"

#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/pod_manifest.hpp"
#include "src/backends/kubernetes/pod_state.hpp"

namespace hansa::kubernetes {

ApiReply create_object(ApiClient& client, const std::string& path, const Json& object) {
  auto reply = client.call("POST", path, object);
  const bool exists = reply.status == 409 && reply.problem.contains("already exists");
  return exists ? ApiReply{.status = 200} : reply;
}

PodCalls::PodCalls(ApiClient& client, const SiteName& site, const std::map<std::string, PodPrograms>& programs,
                   EventLoop& answers)
    : client_(client), site_(site), programs_(programs), answers_(answers) {
  requests_.start([](std::uint64_t) {});
}

void PodCalls::ask(const std::string& subject, std::function<ApiReply()> request, Answer answer) {
  if (!waiting_.insert(subject).second) return;
  requests_.post([this, subject, request = std::move(request), answer = std::move(answer)] {
    answers_.post([this, subject, answer, reply = request()] {
      waiting_.erase(subject);
      if (answer) answer(reply);
    });
  });
}

// Recreates the loaders' ConfigMaps, in case somebody has deleted them. Those of another release are deleted: a pod
// needs its loader only to start.
ApiReply PodCalls::provide_loaders() {
  constexpr std::int64_t check_every_us = 60'000'000;
  if (boottime_us() < check_loaders_at_us_) return {.status = 200};
  const auto path = client_.path_of("configmaps");
  auto listed = client_.call("GET", path + "?labelSelector=" + site_label + "%3D" + site_.value);
  if (!listed.ok()) return listed;
  std::set<std::string> others;
  for (const auto& each : listed.body["items"]) others.insert(pod_name(each));
  for (const auto& [architecture, programs] : programs_) {
    const auto loader = loader_manifest(site_, programs);
    if (others.erase(pod_name(loader)) > 0) continue;
    if (auto created = create_object(client_, path, loader); !created.ok()) return created;
  }
  for (const auto& name : others) client_.call("DELETE", path + "/" + name);
  check_loaders_at_us_ = boottime_us() + check_every_us;
  return {.status = 200};
}

void PodCalls::create(const Json& pod, Answer answer, const std::function<ApiReply()>& before) {
  const auto request = [this, pod, before] {
    auto provided = provide_loaders();
    if (provided.ok() && before) provided = before();
    return provided.ok() ? create_object(client_, client_.path_of("pods"), pod) : provided;
  };
  ask("create " + pod_name(pod), request, std::move(answer));
}

void PodCalls::remove(const std::string& pod, bool by_force) {
  const auto target = client_.path_of("pods") + "/" + pod + (by_force ? "?gracePeriodSeconds=0" : "");
  ask("delete " + pod, [this, target] { return client_.call("DELETE", target); });
}

void PodCalls::tell_address(const std::string& pod, const std::string& address) {
  const Json patch{{"metadata", {{"annotations", {{daemon_annotation, address}}}}}};
  ask("patch " + pod, [this, pod, patch] { return client_.call("PATCH", client_.path_of("pods") + "/" + pod, patch); });
}

void PodCalls::ask_warnings(const std::string& pod, Answer answer) {
  const auto target = client_.path_of("events") +
                      "?fieldSelector=type%3DWarning,reason%21%3DFailedScheduling,involvedObject.name%3D" + pod;
  ask(
      "events " + pod, [this, target] { return client_.call("GET", target); }, std::move(answer));
}

}  // namespace hansa::kubernetes
