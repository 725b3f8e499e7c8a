#include "src/node/run/run_mounts.hpp"

#include <cstdlib>

namespace hansa {

static constexpr std::pair<const char*, std::string RunMounts::*> mount_texts[] = {
    {"mounts.image", &RunMounts::image},
    {"mounts.runtime", &RunMounts::runtime},
    {"mounts.start", &RunMounts::start},
    {"mounts.user", &RunMounts::user},
    {"mounts.commands", &RunMounts::commands}};

static constexpr std::pair<const char*, std::vector<Bind> RunMounts::*> mount_lists[] = {
    {"mounts.brought", &RunMounts::brought},
    {"mounts.of_host", &RunMounts::of_host},
    {"mounts.driver", &RunMounts::drivers},
    {"mounts.home_link", &RunMounts::home_links}};

void RunMounts::add_to(FieldText& out) const {
  if (empty() && image.empty() && entrypoint.empty()) return;  // empty() checks only `start`, which pods lack
  for (const auto& [name, member] : mount_texts) out.add(name, this->*member);
  for (const auto& [name, member] : mount_lists) {
    for (const auto& each : this->*member) {
      for (const auto& field : {std::to_string(each.kind), each.source, each.path}) out.add(name, field);
    }
  }
  out.add("mounts.layer", has_layer);
  if (is_system) out.add("mounts.system", is_system);
  if (is_system) out.add("mounts.cpu_level", std::int64_t{cpu_level});
  for (const auto& word : entrypoint) out.add("mounts.entrypoint", word);
}

RunMounts RunMounts::from(const FieldText& in) {
  RunMounts mounts;
  for (const auto& [name, member] : mount_texts) mounts.*member = in.find(name);
  for (const auto& [name, member] : mount_lists) {
    const auto fields = in.all(name);
    for (std::size_t at = 0; at + 2 < fields.size(); at += 3) {
      if (const auto kind = std::strtoul(fields[at].c_str(), nullptr, 10); kind <= Bind::empty)
        (mounts.*member).push_back({static_cast<Bind::Kind>(kind), fields[at + 1], fields[at + 2]});
    }
  }
  mounts.has_layer = in.number("mounts.layer") != 0;
  mounts.is_system = in.number("mounts.system") != 0;
  mounts.cpu_level = static_cast<std::uint32_t>(in.number("mounts.cpu_level"));
  mounts.entrypoint = in.all("mounts.entrypoint");
  return mounts;
}

}  // namespace hansa
