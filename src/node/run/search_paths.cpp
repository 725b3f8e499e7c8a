#include "src/node/run/search_paths.hpp"

#include <unistd.h>

#include <algorithm>

namespace hansa {

// Only absolute paths can be missing: a relative one refers to the job's folder, and an empty one to a default.
static bool is_missing(const std::string& part) {
  return part.starts_with('/') && ::access(part.c_str(), F_OK) != 0;
}

static std::string existing_parts(std::string_view list, std::string_view separators) {
  std::string kept;
  bool any = false;
  for (std::size_t at = 0; at <= list.size();) {
    const auto end = std::min(list.find_first_of(separators, at), list.size());
    const std::string part(list.substr(at, end - at));
    at = end + 1;
    if (is_missing(part)) continue;
    kept += (any ? ":" : "") + part;
    any = true;
  }
  return kept;
}

void drop_missing_folders(const std::vector<std::string>& names, std::vector<std::string>& environment) {
  for (const auto& name : names) {
    const auto begin = name + "=";
    const auto entry = std::find_if(environment.begin(), environment.end(),
                                    [&](const std::string& each) { return each.starts_with(begin); });
    if (entry == environment.end() || entry->size() == begin.size()) continue;
    const auto kept = existing_parts(std::string_view(*entry).substr(begin.size()), name == "LD_PRELOAD" ? ": " : ":");
    if (!kept.empty()) {
      *entry = begin + kept;
    } else if (name == "PATH") {
      *entry = begin + std::string(default_path);
    } else {
      environment.erase(entry);
    }
  }
}

}  // namespace hansa
