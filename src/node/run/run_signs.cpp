#include "src/node/run/run_signs.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>

#include "src/node/run/run_files.hpp"

namespace hansa {

bool write_lease(int control_folder, const LeaseFile& lease) {
  const auto left_us = lease.until_us - boottime_us();
  FieldText out;
  out.add("until_us", lease.until_us);
  out.add("boot", lease.boot);
  out.add("wall_us", wall_ms() * 1'000 + left_us - lease.skew_us);
  return write_file_at(control_folder, "lease", out.text(), 0644);
}

std::optional<std::int64_t> read_lease(int control_folder, const std::string& boot) {
  auto text = read_file_at(control_folder, "lease");
  const auto in = text ? FieldText::parse(std::move(*text)) : std::nullopt;
  if (!in || in->find("until_us").empty()) return std::nullopt;
  if (in->find("boot") == boot) return in->number("until_us");
  return boottime_us() + in->number("wall_us") - wall_ms() * 1'000;
}

bool write_stop(int control_folder, StopRequest request) {
  FieldText out;
  out.add("stop", static_cast<std::int64_t>(request));
  return write_file_at(control_folder, "stop", out.text(), 0644);
}

std::optional<StopRequest> read_stop(int control_folder) {
  auto text = read_file_at(control_folder, "stop");
  const auto in = text ? FieldText::parse(std::move(*text)) : std::nullopt;
  if (!in || in->find("stop").empty()) return std::nullopt;
  return static_cast<StopRequest>(in->number("stop"));
}

// Number, target, and the step or -1. Of one size, so that a reader knows a whole one.
using SignalRecord = std::array<std::int64_t, 3>;

bool add_signal(int control_folder, const RunSignal& signal) {
  const SignalRecord record{signal.number, static_cast<std::int64_t>(signal.target),
                            signal.step ? std::int64_t{*signal.step} : -1};
  const Fd file(
      ::openat(control_folder, "signals", O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644));
  return file.valid() && ::fchmod(file.get(), 0644) == 0 &&
         ::write(file.get(), record.data(), sizeof record) == sizeof record;
}

std::vector<RunSignal> read_signals(int control_folder, std::int64_t& bytes_read) {
  const Fd file(::openat(control_folder, "signals", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  std::vector<RunSignal> signals;
  for (SignalRecord record{}; ::pread(file.get(), record.data(), sizeof record, bytes_read) == sizeof record;) {
    bytes_read += sizeof record;
    auto& signal = signals.emplace_back();
    signal.number = static_cast<std::int32_t>(record[0]);
    signal.target = static_cast<SignalTarget>(record[1]);
    if (record[2] >= 0) signal.step = static_cast<std::uint32_t>(record[2]);
  }
  return signals;
}

bool write_pulse(int control_folder, const Pulse& pulse) {
  FieldText out;
  out.add("count", pulse.count);
  out.add("started_ms", pulse.started_ms);
  out.add("batch_job", pulse.batch_job);
  out.add("where", pulse.where);
  return write_file_at(control_folder, "pulse", out.text(), 0600);
}

std::optional<Pulse> read_pulse(int control_folder) {
  auto text = read_file_at(control_folder, "pulse", small_file_bytes_max);
  const auto in = text ? FieldText::parse(std::move(*text)) : std::nullopt;
  if (!in || in->find("count").empty()) return std::nullopt;
  return Pulse{.count = in->number("count"),
               .started_ms = in->number("started_ms"),
               .batch_job = in->number("batch_job"),
               .where = std::string(in->find("where"))};
}

}  // namespace hansa
