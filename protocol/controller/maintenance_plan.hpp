// Computes when a site's drain and maintenance windows keep jobs from starting, and stores both in the journal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/maintenance.hpp"
#include "protocol/effects.hpp"

namespace hansa {

// Enough for more than one window a week for a year.
inline constexpr std::size_t maintenance_windows_max = 64;

// The times in which no job may start, sorted by their beginnings: the windows, and the drain if it has an end.
std::vector<Maintenance> closed_times(const MaintenancePlan& plan);

// The windows that a job with this time limit must wait for, because it fits neither before them nor between them.
std::vector<Maintenance> windows_in_the_way(const MaintenancePlan& plan, WallTime now, Duration limit);

// The drain or window that is in force now, extended to the end of the windows that follow it without a gap. If none is
// in force, the result is not planned().
Maintenance present_drain(const MaintenancePlan& plan, WallTime now);

// Whether the site was drained when its journal was last written.
inline constexpr const char* draining_fact = "draining";

void save_plan(const MaintenancePlan& plan, Effects& out);
// Reads the plan from the journal. Releases up to 0.5.0 store only a drain flag and a single window. If one of those
// releases has run since the plan was saved, its flag and window are newer, and are merged into the plan.
MaintenancePlan restore_plan(WallTime now, const std::map<std::string, std::uint64_t>& facts,
                             const std::map<std::string, std::string>& stored_documents, Effects& out);

}  // namespace hansa
