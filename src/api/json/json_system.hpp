// A site's system as `hansa system publish` describes it to the daemon, which keeps the description in the same form.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "hansa/types/reason.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

// One volume of a system: its root, or a folder of its modules.
struct SystemPart {
  Volume volume;             // an environment
  bool is_compiled = false;  // it holds programs or libraries for a processor
};

// What `module load NAME` finds in one folder of MODULEPATH. A name without a version has an entry of its own.
struct SystemModule {
  std::string path;
  std::string name;
  bool stays = false;                  // it is not published
  std::vector<std::string> folders{};  // the mounts of its parts
  std::vector<std::string> loads{};    // other modules
  std::vector<std::string> opens{};    // folders that it adds to MODULEPATH
};

struct Publication {
  std::string pool{};     // whose jobs get it; empty: all pools without a system of their own
  std::string read_in{};  // the pool of the node that was read
  WallTime read{};        // when the reading began
  std::string architecture{};
  std::uint32_t cpu_level = 0;
  std::vector<SystemPart> parts{};   // the root comes first
  std::set<std::string> trees{};     // the files and folders that the root holds
  std::set<std::string> left_out{};  // of the parts
  std::set<std::string> programs{};  // the names in the root's folders of programs
  std::string module_home{};
  std::vector<std::string> module_paths{};
  std::vector<SystemModule> modules{};
  // What the operator kept back when the node was read.
  std::vector<std::string> kept_paths{};
  std::vector<std::string> kept_modules{};

  // The daemon fills these in.
  std::uint32_t version = 0;
  std::uint64_t series = 0;  // as in JobSystem
  WallTime published{};
};

nlohmann::json publication_json(const Publication& publication);
// Returns what is wrong with `value`, or an empty reason.
Reason read_publication(const nlohmann::json& value, Publication& into);

// What the API tells users of it.
nlohmann::ordered_json system_json(const Publication& publication);

}  // namespace hansa
