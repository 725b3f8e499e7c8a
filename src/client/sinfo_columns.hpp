// What hansa-sinfo shows of pools: sinfo's columns by their letters.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "src/client/slurm_format.hpp"

namespace hansa::client {

// Nodes of one pool that are in one state.
struct NodeGroup {
  nlohmann::json pool;
  std::uint64_t nodes = 0;
  std::string_view state;  // in full

  bool answers() const { return state != "down" && state != "unknown"; }
  // By a word of --states, in lower case: "mix", "drain", "all".
  bool is_in(std::string_view word) const;
};
std::vector<NodeGroup> groups_of(const nlohmann::json& pool);

// Never empty. Its counts are those of all its groups, its other columns those of the first.
using SinfoLine = std::vector<NodeGroup>;
inline constexpr std::string_view sinfo_counts = "ACDF";

std::span<const FormatName> sinfo_names();
Result<LineFormat> parse_sinfo_fields(std::string_view list);  // of --Format
// "N/A" for a letter that has no meaning here.
std::string sinfo_value(char letter, const SinfoLine& line);

}  // namespace hansa::client
