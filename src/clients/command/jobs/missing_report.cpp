#include "src/clients/command/jobs/missing_report.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t lines_max = 20;

std::string more_text(std::size_t count) {
  return tr("and {} more", std::to_string(count));
}

}  // namespace

MissingFiles::MissingFiles(const nlohmann::json& job) {
  const auto outcome = job.is_object() ? job.value("outcome", nlohmann::json()) : nlohmann::json();
  const auto missing = outcome.is_object() ? outcome.value("missing", nlohmann::json()) : nlohmann::json();
  count = static_cast<std::size_t>(number_of(missing, "count"));
  for (const auto& file : list_of(missing, "files")) {
    if (named.size() == std::min(count, lines_max)) break;
    named.push_back(harmless("'" + text_of(file, "path") + "' " + text_of(file, "why")));
    host_may_have_some = host_may_have_some || text_of(file, "why_code") != "file_not_made";
    if (text_of(file, "why_code") != "folder_partly_home") continue;
    const auto further = number_of(object_of(file, "why_values"), "count") - 1;  // a folder counts as one
    count -= static_cast<std::size_t>(std::clamp(further, 0.0, static_cast<double>(count - named.size())));
  }
  host_may_have_some = host_may_have_some || count > named.size();
}

std::vector<std::string> MissingFiles::lines() const {
  auto all = named;
  if (count > named.size()) all.push_back(more_text(count - named.size()));
  return all;
}

bool has_conflicts(const nlohmann::json& job) {
  return number_of(object_of(job, "outcome"), "conflicts") > 0;
}

void ConflictReport::add(const nlohmann::json& job) {
  if (has_conflicts(job) && ++jobs_ <= lines_max)
    lines_.push_back(harmless(text_of(job, "id") + ": " + text_of(job, "reason")));
}

void ConflictReport::say() const {
  for (const auto& line : lines_) complain(line);
  if (jobs_ > lines_.size()) complain(more_text(jobs_ - lines_.size()));
}

void MissingReport::add(const nlohmann::json& job) {
  const MissingFiles missing(job);
  if (missing.count == 0) return;
  const auto id = text_of(job, "id");
  const auto room = std::min(missing.named.size(), lines_max - lines_.size());
  for (std::size_t i = 0; i < room; ++i) lines_.push_back(id + ": " + tr("missing: ") + missing.named[i]);
  unnamed_ += missing.count - room;
  if (missing.host_may_have_some) to_fetch_.push_back(id);
  completed_lacks_ = completed_lacks_ || text_of(job, "state") == "COMPLETED";
}

void MissingReport::say() const {
  for (const auto& line : lines_) complain(line);
  if (unnamed_ > 0) complain(more_text(unnamed_));
  if (to_fetch_.empty()) return;
  complain(tr("the host keeps what it has of them for 7 days: hansa fetch --from-host {}",
              (to_fetch_.size() == 1 ? to_fetch_.front() : "JOB")));
}

int MissingReport::exit_code() const {
  return completed_lacks_ ? exit_results_missing : 0;
}

}  // namespace hansa::client
