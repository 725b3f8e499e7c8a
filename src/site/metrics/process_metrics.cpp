#include "src/site/metrics/process_metrics.hpp"

#include <sys/statvfs.h>

#include <fstream>

namespace hansa {
namespace {

// Reads a line such as "VmRSS:  12345 kB" from a file in /proc, and returns bytes; 0 if the line is missing.
double kilobytes_in(const char* file, const std::string& name) {
  std::ifstream lines(file);
  for (std::string word; lines >> word;) {
    double kilobytes = 0;
    if (word == name + ":" && lines >> kilobytes) return 1024 * kilobytes;
  }
  return 0;
}

// Kernels before Linux 3.14 have no MemAvailable, so add up its main parts there.
double available_memory() {
  const auto of = [](const char* name) { return kilobytes_in("/proc/meminfo", name); };
  const auto estimate = of("MemAvailable");
  return estimate > 0 ? estimate : of("MemFree") + of("Active(file)") + of("Inactive(file)") + of("SReclaimable");
}

double disk_size(const std::string& folder) {
  struct statvfs space {};
  if (statvfs(folder.c_str(), &space) != 0) return 0;
  return static_cast<double>(space.f_blocks) * static_cast<double>(space.f_frsize);
}

}  // namespace

void watch_machine(Metrics& metrics, const std::string& state_folder, std::uint64_t disk_free_min) {
  metrics.read_gauge("hansa_memory_resident_bytes", "Memory that the daemon uses.",
                     [] { return kilobytes_in("/proc/self/status", "VmRSS"); });
  metrics.read_gauge("hansa_machine_memory_bytes", "Memory of the daemon's machine.",
                     [] { return kilobytes_in("/proc/meminfo", "MemTotal"); });
  metrics.read_gauge("hansa_machine_memory_available_bytes", "Memory of that machine that programs can still get.",
                     available_memory);
  metrics.read_gauge("hansa_disk_size_bytes", "Size of the disk of the state folder.",
                     [state_folder] { return disk_size(state_folder); });
  metrics.read_gauge("hansa_disk_free_min_bytes", "Free space below which the site takes in no new work.",
                     [disk_free_min] { return static_cast<double>(disk_free_min); });
}

}  // namespace hansa
