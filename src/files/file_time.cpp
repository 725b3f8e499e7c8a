#include "src/files/file_time.hpp"

#include <fcntl.h>

#include <array>

namespace hansa::staging {
namespace {

constexpr std::int64_t ns_per_s = 1'000'000'000;

std::array<struct timespec, 2> times_of(std::int64_t ns) {
  const auto part = ((ns % ns_per_s) + ns_per_s) % ns_per_s;  // not negative, also before 1970
  return {{{.tv_sec = 0, .tv_nsec = UTIME_OMIT}, {.tv_sec = (ns - part) / ns_per_s, .tv_nsec = part}}};
}

}  // namespace

std::optional<std::int64_t> modified_ns(const struct stat& facts) {
  std::int64_t ns = 0;
  if (__builtin_mul_overflow(std::int64_t{facts.st_mtim.tv_sec}, ns_per_s, &ns)) return std::nullopt;
  if (__builtin_add_overflow(ns, std::int64_t{facts.st_mtim.tv_nsec}, &ns)) return std::nullopt;
  return ns;
}

void set_modified(int file, std::optional<std::int64_t> ns) {
  if (ns) ::futimens(file, times_of(*ns).data());
}

void set_link_modified(int folder, const std::string& name, std::optional<std::int64_t> ns) {
  if (ns) ::utimensat(folder, name.c_str(), times_of(*ns).data(), AT_SYMLINK_NOFOLLOW);
}

}  // namespace hansa::staging
