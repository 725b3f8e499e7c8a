// PeerReports: what the connected peers say of their clocks, and under which name they know this site.
//
// A site can't tell by itself that its clock or its name is wrong. So it sends each peer an Inquiry when they connect,
// and again now and then. Clocks are kept relative to the steady clock, so that a step of the own wall clock shows at
// once. The result is only displayed; no decision depends on it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "protocol/effects.hpp"

namespace hansa {

class PeerReports {
 public:
  // The number of these inquiries. Those of a site check count from 1.
  static constexpr std::uint64_t routine = 0;

  // Clocks differ when they are more than `skew` apart.
  PeerReports(SiteName self, Duration skew) : self_(std::move(self)), skew_(skew) {}

  void link(const SiteName& peer, bool up);
  void hear(Now now, const SiteName& from, const InquiryAnswer& m);
  void ask_those_due(Now now, Effects& out);

  bool has_answered(const SiteName& peer) const;
  // The name under which the peer knows this site; empty unless it is another than this site's own.
  SiteName other_name_at(const SiteName& peer) const;

  // --- How many ms other clocks are ahead of this site's; nothing unless they differ.
  std::optional<std::int64_t> ahead_ms(Now now, const SiteName& peer) const;
  // The median of the peers whose clocks differ.
  std::optional<std::int64_t> others_ahead_ms(Now now) const;
  // The same, if they are a majority of this site and the peers that have answered.
  std::optional<std::int64_t> majority_ahead_ms(Now now) const;
  // The clocks that a peer sees differ, while its own agrees with this site's.
  std::optional<std::int64_t> hearsay_ahead_ms(Now now) const;

 private:
  struct Report {
    std::optional<Instant> asked_at;
    std::optional<InquiryAnswer> answer;
    Instant answered_at;
  };

  std::optional<std::int64_t> difference_ms(Now now, const Report& report, WallTime InquiryAnswer::*clock) const;
  std::vector<std::int64_t> differences_ms(Now now) const;

  SiteName self_;
  Duration skew_;
  std::map<SiteName, Report> reports_;
};

}  // namespace hansa
