// What follows from a site's drain and its maintenance windows, and how the journal keeps them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/maintenance.hpp"
#include "protocol/effects.hpp"

namespace hansa {

// More than one a week for a year.
inline constexpr std::size_t maintenance_windows_max = 64;

// The times in which no job may start, by their beginnings: the windows, and the drain if it has an end.
std::vector<Maintenance> closed_times(const MaintenancePlan& plan);

// Those that a job with this time limit must wait for, because it fits neither before them nor between them.
std::vector<Maintenance> windows_in_the_way(const MaintenancePlan& plan, WallTime now, Duration limit);

// What drains the site now. Its end is that of the last window which follows without a gap. Not planned() if nothing
// does.
Maintenance present_drain(const MaintenancePlan& plan, WallTime now);

// Whether the site was drained when its journal was last written.
inline constexpr const char* draining_fact = "draining";

void save_plan(const MaintenancePlan& plan, Effects& out);
// Releases up to 0.5.0 store only the fact of a drain and a single window. Those are newer than the plan if such a
// release has run since, so they are worked into it.
MaintenancePlan restore_plan(WallTime now, const std::map<std::string, std::uint64_t>& facts,
                             const std::map<std::string, std::string>& stored_documents, Effects& out);

}  // namespace hansa
