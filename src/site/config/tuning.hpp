// Derives the options of the controller and the planner from the configuration, for the daemon and for simulations.
#pragma once

#include "protocol/controller/options.hpp"
#include "src/scheduling/planner/options.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

inline ControllerOptions tuned_controller(const SiteConfig& config) {
  ControllerOptions options;
  options.membership = MembershipOptions::with_period(config.gossip.protocol_period);
  options.membership.helpers = config.gossip.helpers;
  options.membership.suspicion_periods = config.gossip.suspicion_periods;
  options.membership.gossip_fanout = config.gossip.fan_out;
  options.membership.message_bytes_max = config.gossip.message_bytes_max;
  options.host.stop_time = config.backend.grace + std::chrono::seconds(2);
  options.host.retention = config.limits.retention;
  options.host.outputs_kept = config.limits.outputs_kept;
  options.origin.history = config.limits.history;
  options.origin.numbers_from = config.backend.traits().numbers_from;
  options.publisher.interval_min = config.gossip.digest_interval_min;
  options.market.fanout = config.placement.fan_out;
  options.market.answer_by = config.placement.answer_by;
  options.market.margin = config.placement.margin;
  options.market.paid_gain_min = config.placement.paid_gain_min;
  options.market.call_interval = config.placement.call_again;
  options.bid_hold = config.placement.bid_hold;
  options.bid_valid = config.placement.bid_valid;
  options.billing = {.currency = config.billing.currency,
                     .utc_offset_minutes = config.billing.utc_offset_minutes,
                     .legal_name = config.billing.legal_name,
                     .budget_required = config.billing.require_budget,
                     .prices_required = config.billing.require_prices,
                     .warn_percent = config.billing.warn_percent,
                     .carbon_by_hour = config.billing.carbon_by_hour,
                     .payment = config.billing.payment};
  if (config.centre_margin) options.centre = CentreOptions{.margin = *config.centre_margin};
  options.fair_shares = config.placement.fair_shares && config.placement.order != "fifo";
  options.jobs_max = config.limits.queue_length_max;
  options.disk_free_min = config.limits.disk_free_bytes_min;
  options.chunk_store_bytes_max = config.limits.chunk_store_bytes_max;
  return options;
}

inline EasyOptions tuned_planner(const SiteConfig& config) {
  return {.short_first = config.placement.order == "short-first"};
}

}  // namespace hansa
