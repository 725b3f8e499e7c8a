// The names of logs that training programs append to all the time. A log may grow while a checkpoint is copied.
#pragma once

#include <string_view>

namespace hansa::staging {

inline bool is_named_as_log(std::string_view path) {
  const auto name = path.substr(path.rfind('/') + 1);
  return name.ends_with(".log") || name.ends_with(".csv") || name.ends_with(".jsonl") ||
         name.starts_with("events.out.tfevents.");
}

}  // namespace hansa::staging
