#include "protocol/controller/trust/peer_reports.hpp"

#include <algorithm>
#include <cstdlib>

namespace hansa {
namespace {

constexpr Duration asked_every = std::chrono::minutes(5);
// While something is wrong, so that the status shows soon that it is mended.
constexpr Duration asked_again_after = std::chrono::seconds(10);

std::int64_t whole_ms(Duration span) {
  return span / std::chrono::milliseconds(1);
}

}  // namespace

void PeerReports::link(const SiteName& peer, bool up) {
  if (up)
    reports_.try_emplace(peer);
  else
    reports_.erase(peer);
}

void PeerReports::hear(Now now, const SiteName& from, const InquiryAnswer& m) {
  constexpr std::int64_t unix_ms_max = std::int64_t{1} << 48;  // keeps sums of a peer's numbers from overflowing
  const auto is_sane = [](WallTime time) { return time.unix_ms >= 0 && time.unix_ms < unix_ms_max; };
  const auto found = reports_.find(from);
  if (found == reports_.end() || !is_sane(m.clock) || !is_sane(m.other_clock)) return;
  found->second.answer = m;
  found->second.answered_at = now.instant;
}

void PeerReports::ask_those_due(Now now, Effects& out) {
  for (auto& [peer, report] : reports_) {
    const bool is_well = report.answer && !difference_ms(now, report, &InquiryAnswer::clock) &&
                         !difference_ms(now, report, &InquiryAnswer::other_clock);
    if (report.asked_at && now.instant < *report.asked_at + (is_well ? asked_every : asked_again_after)) continue;
    report.asked_at = now.instant;
    out.send.push_back({peer, Inquiry{.number = routine}});
  }
}

bool PeerReports::has_answered(const SiteName& peer) const {
  const auto found = reports_.find(peer);
  return found != reports_.end() && found->second.answer;
}

SiteName PeerReports::other_name_at(const SiteName& peer) const {
  const auto found = reports_.find(peer);
  if (found == reports_.end()) return {};
  const auto& answer = found->second.answer;
  return answer && answer->known_as != self_ ? answer->known_as : SiteName{};
}

std::optional<std::int64_t> PeerReports::difference_ms(Now now, const Report& report,
                                                       WallTime InquiryAnswer::*clock) const {
  if (!report.answer || !((*report.answer).*clock).known()) return std::nullopt;
  const auto ahead = ((*report.answer).*clock).unix_ms + whole_ms(now.instant - report.answered_at) - now.wall.unix_ms;
  return std::llabs(ahead) > whole_ms(skew_) ? std::optional(ahead) : std::nullopt;
}

std::optional<std::int64_t> PeerReports::ahead_ms(Now now, const SiteName& peer) const {
  const auto found = reports_.find(peer);
  return found == reports_.end() ? std::nullopt : difference_ms(now, found->second, &InquiryAnswer::clock);
}

// In rising order.
std::vector<std::int64_t> PeerReports::differences_ms(Now now) const {
  std::vector<std::int64_t> all;
  for (const auto& [peer, report] : reports_) {
    if (const auto ahead = difference_ms(now, report, &InquiryAnswer::clock)) all.push_back(*ahead);
  }
  std::ranges::sort(all);
  return all;
}

std::optional<std::int64_t> PeerReports::others_ahead_ms(Now now) const {
  const auto all = differences_ms(now);
  return all.empty() ? std::nullopt : std::optional(all[all.size() / 2]);
}

std::optional<std::int64_t> PeerReports::majority_ahead_ms(Now now) const {
  const auto all = differences_ms(now);
  if (all.empty()) return std::nullopt;
  const auto median = all[all.size() / 2];
  const auto agrees = [&](std::int64_t ahead) { return std::llabs(ahead - median) <= whole_ms(skew_); };
  const auto has_clock = [](const auto& entry) { return entry.second.answer.has_value(); };
  const bool is_majority = 2 * std::ranges::count_if(all, agrees) > std::ranges::count_if(reports_, has_clock) + 1;
  return is_majority ? std::optional(median) : std::nullopt;
}

std::optional<std::int64_t> PeerReports::hearsay_ahead_ms(Now now) const {
  for (const auto& [peer, report] : reports_) {
    if (difference_ms(now, report, &InquiryAnswer::clock)) continue;
    if (const auto ahead = difference_ms(now, report, &InquiryAnswer::other_clock)) return ahead;
  }
  return std::nullopt;
}

}  // namespace hansa
