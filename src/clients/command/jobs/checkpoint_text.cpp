#include "src/clients/command/jobs/checkpoint_text.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

nlohmann::json member(const nlohmann::json& object, const char* name) {
  return object.is_object() && object.contains(name) ? object[name] : nlohmann::json();
}

std::string source_text(const nlohmann::json& source) {
  const auto written = show_time(text_of(source, "written"), "");
  return tr("run {} at {} ({}{})", text_of(source, "epoch"), text_of(source, "site"),
            format_bytes(number_of(source, "bytes")), written.empty() ? "" : tr(", written {}", written));
}

bool is_on_its_way(const nlohmann::json& job) {
  return text_of(job, "reason_code") == "checkpoint";
}

void add_part(std::string& text, const std::string& part) {
  text += (text.empty() ? "" : "; ") + part;
}

}  // namespace

std::string checkpoint_text(const nlohmann::json& job) {
  const auto checkpoint = member(job, "checkpoint");
  if (!checkpoint.is_object()) return "";
  const auto resumed = member(checkpoint, "resumed");
  const auto copy = member(checkpoint, "copy");
  const auto problem = text_of(checkpoint, "problem");
  const bool waits = text_of(job, "state") == "PENDING";
  std::string text;
  if (is_on_its_way(job)) {
    const auto values = member(job, "reason_values");
    add_part(text, tr("{} of {} have come from {}", format_bytes(number_of(values, "bytes_here")),
                      format_bytes(number_of(values, "bytes")), text_of(values, "site")));
  } else if (!waits && resumed.is_object()) {
    add_part(text, tr("went on from {}", source_text(resumed)));
  } else if (!waits && !problem.empty() && text_of(checkpoint, "problem_code") != "checkpoint_not_copied") {
    add_part(text, tr("began from the beginning"));
  }
  if (!problem.empty()) add_part(text, problem);
  if (copy.is_object() && copy != resumed) add_part(text, tr("the next run goes on from {}", source_text(copy)));
  return text;
}

std::string reason_with_progress(const nlohmann::json& job) {
  const auto reason = text_of(job, "reason");
  const auto values = member(job, "reason_values");
  const auto bytes = number_of(values, "bytes");
  if (!is_on_its_way(job) || bytes <= 0) return reason;
  return reason + " (" + std::to_string(static_cast<int>(100 * number_of(values, "bytes_here") / bytes)) + " %)";
}

}  // namespace hansa::client
