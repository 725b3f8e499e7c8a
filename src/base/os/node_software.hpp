// What tells the software of two machines, or of two days, apart. It needs nothing but libc, so the wrapper uses it
// too.
#pragma once

#include <sys/auxv.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdint>

namespace hansa {

// Which instructions this machine's processor has. On x86-64 the levels are those of the ABI: 3 has AVX2, and 4 has
// AVX-512. On arm64, 2 has the atomics of Armv8.1, 3 has SVE, and 4 has SVE2.
inline std::uint32_t cpu_level() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx512vl") && __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512dq"))
    return 4;
  if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma") && __builtin_cpu_supports("bmi2")) return 3;
  return __builtin_cpu_supports("sse4.2") && __builtin_cpu_supports("popcnt") ? 2 : 1;
#elif defined(__aarch64__)
  if ((::getauxval(AT_HWCAP2) & HWCAP2_SVE2) != 0) return 4;
  if ((::getauxval(AT_HWCAP) & HWCAP_SVE) != 0) return 3;
  return (::getauxval(AT_HWCAP) & HWCAP_ATOMICS) != 0 ? 2 : 1;
#else
  return 1;
#endif
}

// In milliseconds since 1970; 0 if the file does not exist.
inline std::int64_t modified_ms(const char* path) {
  struct stat facts {};
  return ::stat(path, &facts) == 0 ? facts.st_mtim.tv_sec * std::int64_t{1'000} + facts.st_mtim.tv_nsec / 1'000'000 : 0;
}

// When a package or a program was last installed or removed on this machine.
inline std::int64_t software_changed_ms() {
  std::int64_t latest = 0;
  for (const char* path : {"/var/lib/dpkg/status", "/var/lib/rpm/Packages", "/var/lib/rpm/Packages.db",
                           "/var/lib/rpm/rpmdb.sqlite", "/usr/bin", "/usr/local/bin", "/usr/local/lib"})
    latest = std::max(latest, modified_ms(path));
  return latest;
}

}  // namespace hansa
