// Named time zones, such as Europe/Berlin, from this machine's database of zones.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/scheduling/policy/rules.hpp"

namespace hansa {

// The zone's offsets from 1970 to 2200; never empty. A process reads each zone's file only once.
Result<std::vector<OffsetChange>> read_time_zone(const std::string& name);

// The name of this machine's zone, by TZ or /etc/localtime. Empty unless read_time_zone() knows it.
std::string time_zone_of_machine();

}  // namespace hansa
