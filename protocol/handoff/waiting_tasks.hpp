// A task that has not been split off its array has no record yet, but users can already name it.
#pragma once

#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {

inline bool waits_in_array(const Origin& origin, const JobId& id) {
  const auto* array = origin.find(array_of(id));
  return array != nullptr && std::ranges::binary_search(array->record.array->tasks, id.task);
}

}  // namespace hansa
