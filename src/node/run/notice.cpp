#include "src/node/run/notice.hpp"

#include <algorithm>

namespace hansa {

std::int64_t RunNotice::left_ms(std::int64_t now_ms, std::int64_t delay_ms) const {
  return std::max<std::int64_t>(0, deadline_ms - std::clamp(now_ms, given_ms, given_ms + delay_ms));
}

std::string RunNotice::to_text() const {
  FieldText out;
  out.add("given_ms", given_ms);
  out.add("deadline_ms", deadline_ms);
  add_reason(out, "reason", reason);
  return out.text();
}

std::optional<RunNotice> RunNotice::from_text(std::string text) {
  const auto in = FieldText::parse(std::move(text));
  if (!in || in->find("deadline_ms").empty()) return std::nullopt;
  const auto time = [&](const char* name) { return std::clamp<std::int64_t>(in->number(name), 0, INT64_MAX / 4'000); };
  return RunNotice{time("given_ms"), time("deadline_ms"), reason_in(*in, "reason")};
}

std::optional<RunNotice> read_notice(int control_folder) {
  return RunNotice::from_text(read_file_at(control_folder, notice_file, small_file_bytes_max).value_or(""));
}

void end_by_notice(RunStatus& status, std::int64_t given_ms, const StatedReason& reason) {
  if (status.ending == RunEnding::stopped || status.ending == RunEnding::lease_out) return;
  status.ending = RunEnding::preempted;
  status.noticed_ms = given_ms;
  if (!reason.empty()) status.reason = reason;
}

}  // namespace hansa
