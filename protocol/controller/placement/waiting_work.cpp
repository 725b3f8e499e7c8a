#include "protocol/controller/placement/waiting_work.hpp"

#include <algorithm>
#include <map>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/service.hpp"
#include "protocol/billing/charges/funding.hpp"

namespace hansa {
namespace {

// Names a requested model that no site has. Only text that looks like a model, such as "h200", is gossiped as typed.
std::string unknown_model(const std::string& word) {
  const auto model = in_lower_case(word);
  const bool looks_like_model = model.size() <= 24 && model.find_first_of("0123456789") != std::string::npos &&
                                model.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
  return looks_like_model ? model : std::string(other_model);
}

std::vector<WaitingUnits> largest_demands(const std::map<std::string, std::uint64_t>& by_model) {
  std::vector<WaitingUnits> all;
  all.reserve(by_model.size());
  for (const auto& [model, units] : by_model) all.push_back({model, units});
  std::ranges::stable_sort(all, std::greater{}, &WaitingUnits::units);
  while (all.size() > WaitingUnits::models_max) {
    const auto rest = all.back().units;
    all.pop_back();
    all.back() = {std::string(other_model), all.back().units + rest};
  }
  return all;
}

}  // namespace

WaitingUnits units_asked(const ResourceRequest& request, const std::vector<const Pool*>& pools) {
  const std::uint64_t nodes = std::max(1u, request.nodes);
  if (request.per_node.accelerators == 0 && request.pflops <= 0)
    return {std::string(cores_model), nodes * request.per_node.cores};
  const bool names_none = request.models.empty();
  auto meant = pools;
  std::erase_if(meant, [&](const Pool* pool) {
    return names_none ? !shape_in(*pool, request) : !names_model(request.models.front(), *pool);
  });
  const auto accelerators = nodes * std::max(1u, request.per_node.accelerators);
  if (meant.empty()) return {names_none ? std::string(any_model) : unknown_model(request.models.front()), accelerators};
  const auto& likeliest = *std::ranges::max(
      meant, {}, [&](const Pool* pool) { return std::pair(shape_in(*pool, request).has_value(), pool->units()); });
  const auto shape = shape_in(likeliest, request);
  const bool takes_several =
      names_none && std::ranges::any_of(meant, [&](const Pool* pool) { return pool->model != likeliest.model; });
  return {takes_several ? std::string(any_model) : counted_model(likeliest),
          shape ? shape->units(likeliest) : accelerators};
}

void WaitingWork::follow(Instant now, const JobId& id) {
  const auto* job = origin_.find(id);
  if (job != nullptr && !has_begun(job->record)) {
    unstarted_.insert(id);
  } else {
    unstarted_.erase(id);
  }
  count_soon(now);
}

// A long queue is counted less often, so that counting takes a small part of the controller's time.
void WaitingWork::count_soon(Instant now) {
  constexpr Duration for_each_job = std::chrono::microseconds(200);
  if (unstarted_.empty() && units_.empty()) {
    due_.reset();
  } else if (!due_) {
    due_ = now + pause + for_each_job * static_cast<std::int64_t>(unstarted_.size());
  }
}

bool WaitingWork::tick(Instant now, const billing::Funding& funding) {
  if (!due_ || now < *due_) return false;
  due_.reset();
  const auto before = std::exchange(units_, count(funding));
  return units_ != before;
}

bool WaitingWork::is_free_to_start(const JobRecord& record) const {
  if (record.held || record.cancel_wished || has_begun(record)) return false;
  if (!std::holds_alternative<Pending>(record.state)) return true;
  return origin_.is_placeable(record.id) && record.reason.coded->code != ReasonCode::better_hour;
}

// If `task` is its array's last waiting task, returns how many tasks that are not split off yet could run as well.
std::uint64_t WaitingWork::tasks_behind(const JobId& task) const {
  if (task.task == JobId::no_task) return 0;
  const auto next = unstarted_.upper_bound(task);
  if (next != unstarted_.end() && next->number == task.number) return 0;
  const auto* array = origin_.find({.store = task.store, .number = task.number});
  if (array == nullptr || array->record.held || is_of_service(*array->record.request)) return 0;
  const auto left = array->record.array->tasks.size();
  const std::size_t limit = array->record.array->parallel_max;
  return limit == 0 ? left : std::min(left, limit - std::min(limit, origin_.active_tasks(array->record.id)));
}

std::vector<const Pool*> WaitingWork::known_pools() const {
  std::vector<const Pool*> pools;
  for (const auto& pool : planner_.pools()) pools.push_back(&pool);
  for (const auto& [site, member] : membership_.members()) {
    for (const auto& pool : member.record->value.pools) pools.push_back(&pool);
  }
  return pools;
}

std::vector<WaitingUnits> WaitingWork::count(const billing::Funding& funding) const {
  const auto pools = known_pools();
  std::map<std::string, std::uint64_t> by_model;
  const ResourceRequest* last = nullptr;  // consecutive jobs mostly have the same request
  WaitingUnits asked;
  for (const auto& id : unstarted_) {
    const auto* job = origin_.find(id);
    if (job == nullptr || !is_free_to_start(job->record) || funding.waits_for_money(id)) continue;
    const auto& request = job->record.request->resources;
    if (last == nullptr || *last != request) asked = units_asked(request, pools);
    last = &request;
    by_model[asked.model] += asked.units * (1 + tasks_behind(id));
  }
  return largest_demands(by_model);
}

}  // namespace hansa
