// What a restore does to each kind of state. The build generates the table from "x-states" in docs/api/openapi.json,
// where each route that changes something names its kind.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "hansa/types/reason.hpp"

namespace hansa {

enum class Restores : std::uint8_t {
  from_peers,
  from_backup,
  nothing,
};

// The parts that only an automatic backup can have. The [backup] settings select them.
struct BackupParts {
  bool datasets = false;
  bool inputs = false;
  bool templates = false;
};

struct StateKind {
  Restores restores = Restores::nothing;
  bool BackupParts::*needs = nullptr;  // without that part, nothing is restored
  std::string_view english, chinese;
};

std::span<const StateKind> state_kinds();

// Lists, one per line, the kinds of state that a backup with these `parts` restores in the way `restores`.
inline std::string list_states(Restores restores, const BackupParts& parts, Language language) {
  std::string lines;
  for (const auto& kind : state_kinds()) {
    const bool is_missing = kind.needs != nullptr && !(parts.*kind.needs);
    if ((is_missing ? Restores::nothing : kind.restores) != restores) continue;
    lines.append("  ").append(language == Language::zh ? kind.chinese : kind.english).append("\n");
  }
  return lines;
}

}  // namespace hansa
