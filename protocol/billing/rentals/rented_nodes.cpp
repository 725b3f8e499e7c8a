#include "protocol/billing/rentals/rented_nodes.hpp"

#include <algorithm>
#include <numeric>

#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {
namespace {

NodeNumbers numbers_in(const Allocation& allocation) {
  NodeNumbers numbers;
  for (const auto& share : allocation.nodes) numbers.push_back(share.node);
  std::ranges::sort(numbers);
  return numbers;
}

NodeNumbers all_nodes_of(const Pool* pool) {
  NodeNumbers numbers(pool ? pool->nodes : 0);
  std::iota(numbers.begin(), numbers.end(), 0u);
  return numbers;
}

void take_nodes_out(NodeNumbers& ascending, const NodeNumbers& taken) {
  for (const auto node : taken) {
    const auto found = std::equal_range(ascending.begin(), ascending.end(), node);
    ascending.erase(found.first, found.second);
  }
}

}  // namespace

bool RunOnNodes::uses_any(const NodeNumbers& ascending) const {
  return std::ranges::any_of(allocation->nodes,
                             [&](const NodeShare& share) { return std::ranges::binary_search(ascending, share.node); });
}

bool RentedNodes::are_kept_by_planner() const {
  return !needs_reservation() && keeps(MoneyRule::rented_nodes_are_closed);
}

// Slurm chooses the nodes itself, so only its report says where a run is.
std::vector<RunOnNodes> RentedNodes::runs_in(WallTime now, const std::string& pool) const {
  std::vector<RunOnNodes> found;
  const auto add = [&](const Host::Run* run, const Allocation& allocation) {
    if (run == nullptr || !Host::occupies(*run) || allocation.pool != pool) return;
    const auto start = run->record.outcome->started.known() ? run->record.outcome->started : now;
    const auto limit_ms = run->record.request->resources.time_limit / std::chrono::milliseconds(1);
    found.push_back({&run->record, &allocation, {std::max(start.unix_ms + limit_ms, now.unix_ms + 1)}});
  };
  if (!needs_reservation()) {
    for (const auto& [key, run] : host_.runs()) add(&run, *run.record.allocation);
  } else if (load) {
    for (const auto& use : load->uses) add(host_.find(use.run), use.allocation);
  }
  return found;
}

std::optional<LoadReported::Reserved> RentedNodes::reservation_of(const RentalOffer& offer) const {
  const auto* pool = pool_named(offer.day.pool);
  if (!load || pool == nullptr) return std::nullopt;
  const auto is_its = [&](const LoadReported::Use& use) {
    return use.reservation == offer.day.rental && use.allocation.pool == pool->name &&
           use.allocation.per_node == pool->per_node;
  };
  if (const auto use = std::ranges::find_if(load->uses, is_its); use != load->uses.end())
    return LoadReported::Reserved{Instant{}, *use};
  const auto later = std::ranges::find_if(load->reserved_later, is_its, &LoadReported::Reserved::use);
  return later == load->reserved_later.end() ? std::nullopt : std::optional(*later);
}

NodeNumbers RentedNodes::reserved_for(Now now, const RentalOffer& offer) const {
  constexpr Duration clocks = std::chrono::seconds(5);
  const auto instant_at = [&](WallTime time) {
    return now.instant + std::chrono::milliseconds(time.unix_ms - now.wall.unix_ms);
  };
  const auto found = reservation_of(offer);
  if (!found || found->from > instant_at(std::max(now.wall, offer.from)) + clocks) return {};
  if (found->use.end < instant_at(start_of_day(offer, offer.days)) - clocks) return {};
  return numbers_in(found->use.allocation);
}

// The nodes that an offer has now. They may differ from offer.nodes, since a batch system may replace a node.
NodeNumbers RentedNodes::claimed_by(const RentalOffer& offer) const {
  if (needs_reservation()) return numbers_in(reservation_of(offer).value_or(LoadReported::Reserved{}).use.allocation);
  const auto* pool = pool_named(offer.day.pool);
  if (rents_whole_pools() || pool == nullptr) return all_nodes_of(pool);
  return {offer.nodes.begin(), std::ranges::lower_bound(offer.nodes, pool->nodes)};
}

bool RentedNodes::competes(WallTime now, const Rental& other, const RentalOffer& offer, WallTime until) const {
  return keeps(MoneyRule::offers_hold_their_nodes) && rentals_.is_host(other) && other.holds_nodes(now) &&
         other.offer().day.pool == offer.day.pool && other.offer().from < until && offer.from < end_of(other.contract);
}

NodeNumbers RentedNodes::free_for(WallTime now, const RentalOffer& offer, const ContentHash& own_id) const {
  auto nodes = all_nodes_of(pool_named(offer.day.pool));
  for (const auto& [id, other] : rentals_.all()) {
    if (id != own_id && competes(now, other, offer, start_of_day(offer, offer.days)))
      take_nodes_out(nodes, claimed_by(other.offer()));
  }
  auto idle = nodes;
  for (const auto& run : runs_in(now, offer.day.pool)) {
    if (run.end > offer.from) take_nodes_out(run.is_firm() ? nodes : idle, numbers_in(*run.allocation));
  }
  std::ranges::reverse(nodes);  // the planner fills a pool from its first node
  std::stable_partition(nodes.begin(), nodes.end(),
                        [&](std::uint32_t node) { return std::ranges::binary_search(idle, node); });
  return nodes;
}

// If two rentals claim a node, the newer one gets it: a restored host may not know yet that the older one has ended.
NodeNumbers RentedNodes::of(WallTime now, const Rental& rental) const {
  auto nodes = claimed_by(rental.offer());
  for (const auto& [id, other] : rentals_.all()) {
    const bool is_newer = is_binding(other.contract) && other.offer().made > rental.offer().made;
    if (is_newer && competes(now, other, rental.offer(), end_of(rental.contract)))
      take_nodes_out(nodes, claimed_by(other.offer()));
  }
  return nodes;
}

std::uint32_t RentedNodes::missing_of(WallTime now, const Rental& rental) const {
  const auto& pool = rental.offer().day.pool;
  const bool has_left = std::ranges::any_of(rental.contract.acts, [](const Signed<RentalAct>& act) {
    return act.value.kind == RentalActKind::close && act.value.why == Withdrawal::by_host;
  });
  auto nodes = has_left ? NodeNumbers() : of(now, rental);
  NodeNumbers busy;
  for (const auto& run : runs_in(now, pool)) {
    const auto its = numbers_in(*run.allocation);
    if (run.rental() == rental.name()) {
      busy.insert(busy.end(), its.begin(), its.end());
    } else {
      take_nodes_out(nodes, its);
    }
  }
  const auto take_out_if_idle = [&](NodeNumbers closed) {
    take_nodes_out(closed, busy);
    take_nodes_out(nodes, closed);
  };
  if (is_closed) take_out_if_idle(nodes);
  for (std::size_t i = 0; load && i < load->uses.size(); ++i) {
    const auto& use = load->uses[i];
    if (!use.is_down || use.allocation.pool != pool) continue;
    // Kubernetes still lists the pods of a dead node, so there it counts as missing even if it looks busy.
    rents_whole_pools() ? take_nodes_out(nodes, numbers_in(use.allocation))
                        : take_out_if_idle(numbers_in(use.allocation));
  }
  const auto rented = rental.offer().nodes.size();
  return static_cast<std::uint32_t>(rented - std::min(rented, nodes.size()));
}

std::optional<std::vector<WallTime>> RentedNodes::ends_of_work(WallTime now, const Rental& rental) const {
  std::map<std::uint32_t, WallTime> by_node;
  for (const auto& [key, run] : host_.runs()) {
    const auto& outcome = *run.record.outcome;
    if (run.record.agreement->terms.rental != rental.name()) continue;
    if (!run.looked) return std::nullopt;
    if (!outcome.started.known()) continue;
    const auto end = !outcome.ended.known() && Host::occupies(run) ? now : outcome.ended;
    for (const auto node : numbers_in(*run.record.allocation)) by_node[node] = std::max(by_node[node], end);
  }
  std::vector<WallTime> ends;
  ends.reserve(by_node.size());
  for (const auto& [node, end] : by_node) ends.push_back(end);
  return ends;
}

}  // namespace hansa::billing
