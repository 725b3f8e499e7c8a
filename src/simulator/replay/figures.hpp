// What replays come to, in numbers.
#pragma once

#include <map>
#include <nlohmann/json.hpp>

#include "src/clients/command/text/table.hpp"
#include "src/simulator/replay/replay.hpp"

namespace hansa::replay {

using Json = nlohmann::ordered_json;
using Replays = std::map<Mode, std::vector<Replayed>>;  // with their repeats

// A wait that differs by more than this counts as a gain or a loss.
inline constexpr double noticeable_s = 600;

inline double part_of(double some, double all) {
  return all > 0 ? some / all : 0;
}

// Of the jobs that ran, ascending.
std::vector<double> waits_of(const Replayed& run);
// Means over the repeats; docs/contributors/internals/simulator.md names the fields.
Json figures_of(const Trace& trace, const Replays& replays, Mode mode);
// A column for each of a list of such figures.
client::Table table_of(const Json& figures);

}  // namespace hansa::replay
