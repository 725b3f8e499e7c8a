#include "protocol/membership/options.hpp"

namespace hansa {

MembershipOptions MembershipOptions::with_period(Duration period) {
  return MembershipOptions{.period = period};
}

namespace {

Status refuse(const char* knob, const char* reason) {
  return usage_error(std::string("membership can't run with this ") + knob + ": " + reason);
}

}  // namespace

Status MembershipOptions::validate() const {
  if (period <= Duration{0}) return refuse("period", "it must be more than 0; use 1 s");
  if (probe_timeout <= Duration{0} || probe_timeout >= period) {
    return refuse("probe_timeout", "it must be shorter than the period, so that helpers have time to answer");
  }
  if (suspicion_periods * seconds(period) <= seconds(isolated_after)) {
    return refuse("suspicion_periods", "a site must notice its own isolation before it fails others");
  }
  if (suspicion_stretch < 1) return refuse("suspicion_stretch", "it must be at least 1");
  if (lambda < 1) return refuse("lambda", "it must be at least 1, or most members miss the news");
  if (gossip_every <= Duration{0}) return refuse("gossip_every", "it must be more than 0");
  if (push_pull_every < period) return refuse("push_pull_every", "it must be at least one period");
  if (reconnect_every < period) return refuse("reconnect_every", "it must be at least one period");
  if (late_after <= Duration{0}) return refuse("late_after", "it must be more than 0");
  if (members_max == 0 || queue_items_max == 0)
    return refuse("members_max", "it and queue_items_max must be more than 0");
  return success();
}

}  // namespace hansa
