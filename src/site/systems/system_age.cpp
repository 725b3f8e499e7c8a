#include "src/site/systems/system_age.hpp"

#include "messages/systems.hpp"
#include "src/base/os/node_software.hpp"

namespace hansa {

// A new version changes the folder that has the module's name, and a new module changes the folder above that.
static WallTime last_change_of_modules(const Publication& publication) {
  std::int64_t latest = 0;
  for (const auto& path : publication.module_paths) latest = std::max(latest, modified_ms(path.c_str()));
  for (const auto& each : publication.modules) {
    for (const auto& path : {each.path, each.path + "/" + each.name, each.path + "/" + each.name + ".lua"})
      latest = std::max(latest, modified_ms(path.c_str()));
  }
  return {latest};
}

void SystemAge::look_at_modules() {
  for (const auto& [pool, publication] : systems_.all()) {
    const auto changed = last_change_of_modules(*publication);
    const std::lock_guard lock(mutex_);
    modules_changed_[pool] = changed;
  }
  is_looking_ = false;
}

void SystemAge::add_problems(std::vector<SiteProblem>& problems) {
  const auto systems = systems_.all();
  if (systems.empty()) return;
  if (!is_looking_.exchange(true)) adapter_.tell([this](AdapterState&) { look_at_modules(); });
  const std::lock_guard lock(mutex_);
  for (const auto& [pool, each] : systems) {
    const auto of_node = is_node_ ? WallTime{software_changed_ms()} : backend_.software_changed(each->read_in);
    if (const auto changed = std::max(of_node, modules_changed_[pool]); changed > each->read) {
      problems.push_back(
          {.what = {ReasonCode::system_is_older, {{"pool", each->read_in}, {"command", command_to_publish(*each)}}},
           .since = changed,
           .is_warning = true});
    }
  }
}

}  // namespace hansa
