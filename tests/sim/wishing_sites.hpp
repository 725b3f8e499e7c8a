// Two simulated sites whose users have wishes. The day begins at 22:13:20, and a core costs 1 CNY a second.
#pragma once

#include "src/scheduling/policy/rule_policy.hpp"
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {

// What a release before terms, energy and several bids sends and understands of a message.
inline void as_an_older_host(Message& message) {
  if (auto* call = std::get_if<CallForBids>(&message)) {
    call->each_pool = call->each_task = call->hourly_prices = false;
    call->defer_max = {};
  }
  if (auto* bid = std::get_if<Bid>(&message)) {
    bid->terms = {};
    bid->energy_per_hour = {};
  }
}

// From that minute of the day on, for six hours.
inline std::shared_ptr<const Policy> night_from(std::uint32_t minute, double factor) {
  PolicyRules rules;
  rules.price_rules.push_back({.hours = {{minute, (minute + 360) % 1440}}, .price_factor = factor});
  return std::make_shared<RulePolicy>(std::move(rules));
}

inline Pool cards(const std::string& model, double price, double tflops = 100, double watts = 0) {
  return {.name = model,
          .model = "nvidia-" + model,
          .nodes = 1,
          .per_node = {.accelerators = 2, .cores = 8},
          .tflops_per_unit = tflops,
          .price_per_unit_hour = price,
          .watts_per_unit = watts};
}

struct WishingSites : PayingSites {
  static constexpr std::uint32_t at_22_20 = 22 * 60 + 20;

  static void set_policy(sim::SimSiteOptions& site, const std::shared_ptr<const Policy>& policy) {
    site.equip = [policy](ControllerParts& parts) { parts.policy = policy; };
  }
  // Of a user without a budget, for 100 s on one core or one card.
  static JobRequest job(PlacementWishes wishes = {}, std::uint32_t accelerators = 0) {
    return {.name = "job",
            .user = "root",
            .resources = {.per_node = {.accelerators = accelerators, .cores = 1}, .time_limit = 100s},
            .wishes = std::move(wishes)};
  }
  static JobRequest capped(JobRequest request, std::int64_t most) {
    request.home.edit().cost_caps = {{.amount = yuan(most)}};
    return request;
  }
  WallTime in(Duration time) { return {home().clock().both().wall.unix_ms + time / 1ms}; }
  JobId put(const JobRequest& request, const std::string& array = "", const JobId& parent = {}) {
    const Submission one{.request = request, .array = array.empty() ? ArraySpec() : *parse_array(array)};
    return as<Submitted>(ask(home(), {.user = "root", .job = parent}, SubmitJobs{{one}})).jobs.at(0);
  }
  Quote quote(const JobRequest& request) { return as<Quote>(ask(home(), root, QuoteJob{request})); }
  QuoteLine best(const JobRequest& request) {
    const auto lines = quote(request).lines;
    const auto chosen = std::ranges::find(lines, true, &QuoteLine::chosen);
    return chosen == lines.end() ? QuoteLine() : *chosen;
  }
  // Site and pool of its run.
  std::string place_of(const JobId& id) {
    pass(15s);
    const auto seen = view(id);
    return seen.host.value + ":" + seen.where.substr(0, seen.where.find('['));
  }
  std::string_view reason_of_job(const JobId& id) { return to_word(view(id).reason.code); }
  Amount booked(const std::vector<JobId>& ids) {
    Amount sum;
    for (const auto& id : ids) {
      for (const auto& row : charges(home(), id)) sum += row.booked.amount;
    }
    return sum;
  }
  static std::vector<JobId> tasks(const JobId& array, std::int32_t count) {
    std::vector<JobId> ids;
    for (std::int32_t task = 1; task <= count; ++task) ids.push_back({array.store, array.number, task});
    return ids;
  }
};

}  // namespace hansa::test
