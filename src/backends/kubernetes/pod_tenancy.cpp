#include "src/backends/kubernetes/pod_tenancy.hpp"

#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/shared/environment/accelerators.hpp"
#include "src/node/channel/channel.hpp"

namespace hansa::kubernetes {
namespace {

struct RuntimeVariable {
  const char *vendor, *name, *none;
};
constexpr RuntimeVariable runtime_variables[] = {{"NVIDIA", "NVIDIA_VISIBLE_DEVICES", "void"},
                                                 {"Huawei Ascend", "ASCEND_VISIBLE_DEVICES", ""},
                                                 {"AMD", "AMD_VISIBLE_DEVICES", ""},
                                                 {"Hygon", "DCU_VISIBLE_DEVICES", ""},
                                                 {"Intel Gaudi", "HABANA_VISIBLE_DEVICES", ""},
                                                 {"Cambricon", "CAMBRICON_VISIBLE_DEVICES", ""},
                                                 {"Cambricon", "MLU_VISIBLE_DEVICES", ""},
                                                 {"Moore Threads", "MTHREADS_VISIBLE_DEVICES", ""},
                                                 {"Kunlunxin", "CXPU_VISIBLE_DEVICES", ""},
                                                 {"Enflame", "ENFLAME_VISIBLE_DEVICES", ""},
                                                 {"Iluvatar", "IX_VISIBLE_DEVICES", ""}};

void fill_in(Json& texts, const std::string& slot, const std::string& value) {
  for (auto& each : texts) {
    auto text = string_at(each, {});
    for (auto at = text.find(slot); at != text.npos; at = text.find(slot, at + value.size()))
      text.replace(at, slot.size(), value);
    each = text;
  }
}

Json pods_labelled(const char* key, const std::string& value) {
  Json peer;
  peer["podSelector"]["matchLabels"][key] = value;
  return peer;
}

Json address_range(std::string range) {
  if (range.find('/') == range.npos) range += range.find(':') == range.npos ? "/32" : "/128";
  return {{"ipBlock", {{"cidr", range}}}};
}

// Also allows the daemon by its label, because a daemon inside the cluster gets a new address with each of its pods.
Json way_to_daemon(const std::string& address) {
  auto host = address.substr(0, address.rfind(':'));
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  const Json port{{"port", std::stoi(address.substr(address.rfind(':') + 1))}};
  return {{"to", Json::array({address_range(host), pods_labelled("app.kubernetes.io/name", "hansad")})},
          {"ports", Json::array({port})}};
}

// Allows DNS to any address, because a site with only a namespace can't know where the cluster's name servers are.
void add_ways_to_internet(const GuestRights& rights, Json& egress) {
  auto ranges = Json::array({address_range("0.0.0.0/0")});
  ranges[0]["ipBlock"]["except"] = private_ranges;
  for (const auto& range : rights.reachable) ranges.push_back(address_range(range));
  egress.emplace_back()["to"] = ranges;
  egress.emplace_back()["ports"] = {{{"port", 53}, {"protocol", "UDP"}}, {{"port", 53}, {"protocol", "TCP"}}};
}

}  // namespace

std::string label_value(const std::string& text) {
  auto value = text.substr(0, 54);
  for (auto& c : value) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '.' && c != '_') c = '-';
  }
  value.erase(value.find_last_not_of("-._") + 1);
  value.erase(0, value.find_first_not_of("-._"));
  if (value == text) return value;
  return value + (value.empty() ? "" : "-") + derive_secret("the value of a label", text).substr(0, 8);
}

std::string payer_of_run(const StartRun& command) {
  const auto& request = *command.request;
  if (is_platform_user(request.user)) return command.origin.value + ".org-" + organisation_id_of(request.user);
  return command.origin.value + "." + (request.home->budget.empty() ? request.user : request.home->budget);
}

void add_tenant_labels(Json& manifest, const Tenant& tenant) {
  auto& metadata = manifest["metadata"];
  metadata["labels"].update({{job_label, "${job}"}, {payer_label, "${payer}"}, {group_label, "${group}"}});
  for (const auto& [slot, value] : {std::pair("${job}", tenant.job),
                                    {"${payer}", tenant.payer},
                                    {"${group}", tenant.group},
                                    {"${pods}", std::to_string(tenant.pods)}}) {
    for (const char* key : {"labels", "annotations"}) fill_in(metadata[key], slot, label_value(value));
  }
}

Json network_policy_manifest(const SiteName& site, const std::string& group, const StartRun& command,
                             const std::string& daemon_address) {
  const auto own = pods_labelled(group_label, group);
  auto spec = own;
  spec["policyTypes"].push_back("Ingress");
  spec["ingress"][0]["from"].push_back(own);
  if (command.network == GuestNetwork::none || command.network == GuestNetwork::internet) {
    spec["policyTypes"].push_back("Egress");
    spec["egress"][0]["to"].push_back(own);
    spec["egress"].push_back(way_to_daemon(daemon_address));
  }
  if (command.network == GuestNetwork::internet) add_ways_to_internet(command.rights, spec["egress"]);
  return {{"apiVersion", "networking.k8s.io/v1"},
          {"kind", "NetworkPolicy"},
          {"metadata",
           {{"name", group}, {"labels", {{site_label, site.value}, {job_label, label_value(command.job_name)}}}}},
          {"spec", spec}};
}

Json hidden_devices(const PodPool* granted) {
  const auto* vendor = granted != nullptr ? find_vendor(granted->resource) : nullptr;
  if (granted != nullptr && vendor == nullptr) vendor = &vendor_of(granted->pool.model);
  auto variables = Json::array();
  for (const auto& each : runtime_variables) {
    if (vendor == nullptr || vendor->name != each.vendor)
      variables.push_back({{"name", each.name}, {"value", each.none}});
  }
  return variables;
}

}  // namespace hansa::kubernetes
