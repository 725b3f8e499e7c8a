#include "protocol/controller/maintenance_plan.hpp"

#include <algorithm>

#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

constexpr const char* plan_document = "site/maintenance";
// The single window of older releases, in milliseconds since 1970.
constexpr const char* window_from_fact = "maintenance_from_ms";
constexpr const char* window_until_fact = "maintenance_until_ms";

}  // namespace

std::vector<Maintenance> closed_times(const MaintenancePlan& plan) {
  auto times = plan.windows;
  if (plan.drain.until.known())
    times.insert(std::ranges::lower_bound(times, plan.drain.from, {}, &Maintenance::from), plan.drain);
  return times;
}

std::vector<Maintenance> windows_in_the_way(const MaintenancePlan& plan, WallTime now, Duration limit) {
  std::vector<Maintenance> found;
  auto start = now;
  for (const auto& window : closed_times(plan)) {
    if (!window.collides(start, limit)) continue;
    found.push_back(window);
    if (!window.until.known()) break;
    start = window.until;
  }
  return found;
}

// A drain is in force even if the wall clock was set back to before the drain began.
Maintenance present_drain(const MaintenancePlan& plan, WallTime now) {
  constexpr Duration a_moment{1};
  auto present = plan.drain.is_over(now) ? Maintenance{} : plan.drain;
  if (!present.planned()) {
    const auto lasts = [&](const Maintenance& window) { return window.has_begun(now) && !window.is_over(now); };
    if (const auto first = std::ranges::find_if(plan.windows, lasts); first != plan.windows.end()) present = *first;
  }
  if (!present.until.known()) return present;
  if (const auto later = windows_in_the_way(plan, present.until, a_moment); !later.empty())
    present.until = later.back().until;
  return present;
}

void save_plan(const MaintenancePlan& plan, Effects& out) {
  out.persist.emplace_back(PutDocument{plan_document, plan == MaintenancePlan{} ? std::string() : encode(plan)});
}

MaintenancePlan restore_plan(WallTime now, const std::map<std::string, std::uint64_t>& facts,
                             const std::map<std::string, std::string>& stored_documents, Effects& out) {
  MaintenancePlan stored;
  if (const auto document = stored_documents.find(plan_document); document != stored_documents.end()) {
    if (auto kept = decode<MaintenancePlan>(document->second)) stored = std::move(*kept);
  }
  const auto value_of = [&](const char* name) {
    const auto found = facts.find(name);
    return found == facts.end() ? std::int64_t{0} : static_cast<std::int64_t>(found->second);
  };
  const Maintenance window{.from = {value_of(window_from_fact)}, .until = {value_of(window_until_fact)}};
  auto plan = stored;
  if (window.planned()) {
    std::erase_if(plan.windows, [&](const Maintenance& each) { return each.from == window.from; });
    plan.windows.insert(std::ranges::lower_bound(plan.windows, window.from, {}, &Maintenance::from), window);
    out.persist.emplace_back(PutFact{window_from_fact, 0});
    out.persist.emplace_back(PutFact{window_until_fact, 0});
  }
  const auto has_begun = [&](const Maintenance& each) { return each.has_begun(now); };
  if (value_of(draining_fact) == 0) {
    plan.drain = {};
  } else if (!plan.drain.planned() && std::ranges::none_of(plan.windows, has_begun)) {
    plan.drain.from = now;
  }
  if (plan != stored) save_plan(plan, out);
  return plan;
}

}  // namespace hansa
