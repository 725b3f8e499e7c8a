// What hansa-sinfo shows of pools: the columns of sinfo(1).
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "src/clients/command/slurm/listing.hpp"

namespace hansa::client {

// The nodes of a pool that are in one state. Sites report only counts, so the busy nodes get the lowest numbers.
struct NodeGroup {
  const nlohmann::json* pool = nullptr;
  std::uint64_t first = 0;
  std::uint64_t nodes = 0;
  std::string_view state;  // the long form, such as "allocated"

  bool answers() const { return state != "down" && state != "unknown"; }
  // Whether the group matches a word of --states, given in lower case: "mix", "drain", "all".
  bool is_in(std::string_view word) const;
};
std::vector<NodeGroup> groups_of(const nlohmann::json& pool);

// Makes up a name from site, pool and number, such as "taihu-a100-3".
std::string node_name(const nlohmann::json& pool, std::uint64_t node);

struct SinfoLine {
  std::vector<NodeGroup> groups;  // never empty; counts and nodes cover all groups, other columns show the first
  bool is_strict = false;         // as Slurm does: name nodes instead of pools, and mark the default partition
  std::string default_pool = {};
};
// The letters of the columns that add up over groups.
inline constexpr std::string_view sinfo_sums = "ACDFN";

Listing<SinfoLine>::Columns pool_columns();

}  // namespace hansa::client
