// The summary statistics of replays.
#pragma once

#include <map>
#include <nlohmann/json.hpp>

#include "src/clients/command/text/table.hpp"
#include "src/simulator/replay/replay.hpp"

namespace hansa::replay {

using Json = nlohmann::ordered_json;
using Replays = std::map<Mode, std::vector<Replayed>>;  // each mode has one entry for each repeat

// A wait that differs by more than this counts as a gain or a loss.
inline constexpr double noticeable_s = 600;

inline double part_of(double some, double all) {
  return all > 0 ? some / all : 0;
}

// The waits in seconds of the jobs that ran, in ascending order.
std::vector<double> waits_of(const Replayed& run);
// Means over the repeats; docs/contributors/internals/simulator.md names the fields.
Json figures_of(const Trace& trace, const Replays& replays, Mode mode);
// `figures` is a list of results of figures_of(). The table has a column for each.
client::Table table_of(const Json& figures);

}  // namespace hansa::replay
