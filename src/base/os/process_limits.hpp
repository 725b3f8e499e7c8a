// The soft limits of a process as text, by Slurm's names: "STACK=8388608,CORE=0".
#pragma once

#include <sys/resource.h>

#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>
#include <utility>

namespace hansa {

inline constexpr std::pair<std::string_view, int> limit_names[] = {
    {"AS", RLIMIT_AS},       {"CORE", RLIMIT_CORE},       {"CPU", RLIMIT_CPU},       {"DATA", RLIMIT_DATA},
    {"FSIZE", RLIMIT_FSIZE}, {"MEMLOCK", RLIMIT_MEMLOCK}, {"NOFILE", RLIMIT_NOFILE}, {"NPROC", RLIMIT_NPROC},
    {"RSS", RLIMIT_RSS},     {"STACK", RLIMIT_STACK}};

template <class Visit>
void for_each_limit(std::string_view list, Visit visit) {
  while (!list.empty()) {
    const auto item = list.substr(0, list.find(','));
    list.remove_prefix(std::min(item.size() + 1, list.size()));
    const auto name = item.substr(0, item.find('='));
    visit(name, item.substr(std::min(name.size() + 1, item.size())));
  }
}

// Whether `names` includes `limit`. `names` is a value of --propagate: "STACK,CORE", "ALL" or "NONE".
inline bool names_limit(std::string_view names, std::string_view limit) {
  bool is_named = false;
  for_each_limit(names, [&](auto name, auto) { is_named = is_named || name == limit || name == "ALL"; });
  return is_named;
}

inline std::string soft_limits(std::string_view names) {
  std::string text;
  for (const auto& [name, what] : limit_names) {
    if (rlimit limit{}; names_limit(names, name) && ::getrlimit(what, &limit) == 0)
      text.append(text.empty() ? "" : ",").append(name).append("=").append(std::to_string(limit.rlim_cur));
  }
  return text;
}

inline std::string limits_among(std::string_view limits, std::string_view names) {
  std::string kept;
  for_each_limit(limits, [&](auto name, auto value) {
    if (names_limit(names, name)) kept.append(kept.empty() ? "" : ",").append(name).append("=").append(value);
  });
  return kept;
}

inline void set_soft_limit(int what, rlim_t soft) {
  rlimit limit{};
  if (::getrlimit(what, &limit) != 0) return;
  limit.rlim_cur = std::min(soft, limit.rlim_max);
  ::setrlimit(what, &limit);
}

// Skips entries that it can't parse. It allocates no memory, so a child may call it between vfork and exec.
inline void set_soft_limits(std::string_view text) {
  for_each_limit(text, [](std::string_view name, std::string_view value) {
    rlim_t soft = 0;
    const auto read = std::from_chars(value.data(), value.data() + value.size(), soft);
    if (read.ec != std::errc() || read.ptr != value.data() + value.size()) return;
    for (const auto& known : limit_names) {
      if (known.first == name) set_soft_limit(known.second, soft);
    }
  });
}

}  // namespace hansa
