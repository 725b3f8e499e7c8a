#include "src/node/shim/use/disk_meter.hpp"

#include <sys/statvfs.h>

#include "src/node/run/disk_use.hpp"

namespace hansa {

DiskMeter::DiskMeter(const RunSpec& spec)
    : spec_(spec), run_(spec.work_folder.substr(0, spec.work_folder.rfind('/'))) {}

// A walk of many files is slow, so measuring takes at most a hundredth of the time.
void DiskMeter::read(RunUse& use) {
  if (const auto begun_us = boottime_us(); begun_us >= due_us_) {
    measure();
    due_us_ = begun_us + (100 * (boottime_us() - begun_us));
  }
  use.disk_mib = static_cast<std::int32_t>((used_bytes_ + (1U << 20U) - 1) >> 20U);
  use.disk_limit_mib = static_cast<std::int32_t>(std::min<std::uint64_t>(limit_bytes_ >> 20U, INT32_MAX));
}

void DiskMeter::measure() {
  if (struct statvfs own{}; !spec_.limits.disk_formatter.empty() && ::statvfs((run_ + live_link).c_str(), &own) == 0) {
    used_bytes_ = (own.f_blocks - own.f_bfree) * own.f_frsize;
    limit_bytes_ = used_bytes_ + (own.f_bavail * own.f_frsize);
    return;
  }
  used_bytes_ = bytes_used(run_);
  limit_bytes_ = spec_.disk_bytes_max > 0 ? static_cast<std::uint64_t>(spec_.disk_bytes_max + spec_.limits.input_bytes)
                                          : used_bytes_ + space_at(run_).free_bytes;
}

}  // namespace hansa
