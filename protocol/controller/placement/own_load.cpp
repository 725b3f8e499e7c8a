#include "protocol/controller/placement/own_load.hpp"

#include <algorithm>

namespace hansa {

std::optional<OwnLoad::Part> OwnLoad::part_of(const JobRequest& request) const {
  const auto& pools = planner_.pools();
  for (const auto& pool : pools) {
    const auto shape = shape_in(pool, request.resources);
    if (!shape) continue;
    Part part{.units = static_cast<std::uint32_t>(shape->units(pool)), .of_accelerators = pool.has_accelerators()};
    std::uint64_t brought = 0;
    for (const auto& each : pools) brought += each.has_accelerators() == part.of_accelerators ? each.units() : 0;
    const auto asked = part.units + (part.of_accelerators ? accelerators_ : cores_);
    const auto percent = (100 * asked + brought - 1) / std::max<std::uint64_t>(1, brought);
    part.percent = static_cast<std::uint16_t>(std::min<std::uint64_t>(percent, UINT16_MAX));
    return part;
  }
  return std::nullopt;
}

std::uint32_t OwnLoad::percent_with(const JobRequest& request) const {
  return part_of(request).value_or(Part{}).percent;
}

std::uint32_t OwnLoad::follow(const JobId& id) {
  const auto* job = origin_.find(id);
  const bool counts = job != nullptr && host_of(job->record.state) != nullptr;
  if (const auto known = parts_.find({id.number, id.task}); known != parts_.end()) {
    if (counts) return known->second.percent;
    (known->second.of_accelerators ? accelerators_ : cores_) -= known->second.units;
    parts_.erase(known);
  }
  const auto part = counts ? part_of(*job->record.request) : std::nullopt;
  if (!part) return 0;
  (part->of_accelerators ? accelerators_ : cores_) += part->units;
  parts_[{id.number, id.task}] = *part;
  return part->percent;
}

}  // namespace hansa
