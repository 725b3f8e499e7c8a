// What a guest gets of the things that no job asks for: disk space and processes.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/resources.hpp"

namespace hansa {

// The allocation's share of the whole site, from 0 to 1. Every node counts the same.
double share_of_site(const Allocation& allocation, const std::vector<Pool>& pools);

struct DiskShare {
  std::uint64_t sure_bytes = 0;
  std::uint64_t bytes_max = 0;
};
// Half of the room is guaranteed to guests by their `share`. The other half adds up to 10 GiB for each guest, as far as
// it is not promised to others. So small jobs get enough, and all limits together stay within the room.
DiskShare disk_share(double share, std::uint64_t room_bytes, std::uint64_t promised_bytes);

// A guest's limit of processes and threads. `of_machine` caps it at the guest's share of the kernel's process table.
std::uint64_t process_share(const NodeResources& taken, std::uint64_t of_machine = UINT64_MAX);

}  // namespace hansa
