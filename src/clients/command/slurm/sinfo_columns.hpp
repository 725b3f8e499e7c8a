// What hansa-sinfo shows of pools: the columns of sinfo(1).
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "src/clients/command/slurm/listing.hpp"

namespace hansa::client {

// Nodes of one pool that are in one state. Sites tell how many are, not which: the busy ones are counted first.
struct NodeGroup {
  const nlohmann::json* pool = nullptr;
  std::uint64_t first = 0;
  std::uint64_t nodes = 0;
  std::string_view state;  // in full

  bool answers() const { return state != "down" && state != "unknown"; }
  // By a word of --states, in lower case: "mix", "drain", "all".
  bool is_in(std::string_view word) const;
};
std::vector<NodeGroup> groups_of(const nlohmann::json& pool);

// "taihu-a100-3"
std::string node_name(const nlohmann::json& pool, std::uint64_t node);

struct SinfoLine {
  std::vector<NodeGroup> groups;  // never empty. The line's counts and nodes are those of all, the rest the first's
  bool is_strict = false;         // names of nodes rather than of pools, and the default partition marked
  std::string default_pool = {};
};
// The letters of the columns that add up over groups.
inline constexpr std::string_view sinfo_sums = "ACDFN";

Listing<SinfoLine>::Columns pool_columns();

}  // namespace hansa::client
