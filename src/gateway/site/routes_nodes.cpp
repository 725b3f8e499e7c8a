// The site's nodes: what the controller knows of their jobs, joined with what the backend knows of their cards.
#include <algorithm>
#include <map>
#include <set>

#include "src/api/json/json_common.hpp"
#include "src/api/json/json_use.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

nlohmann::ordered_json node_reason_json(const Reason& reason) {
  return {{"text", to_text(reason)}, {"code", to_word(reason.code)}, {"values", reason_values_json(reason)}};
}

nlohmann::ordered_json streak_json(const FailureStreak& streak) {
  return {{"pool", streak.place.pool},
          {"node", streak.place.node},
          {"runs", streak.runs},
          {"users", streak.users},
          {"since", time_json(streak.since)},
          {"last_job", streak.last_job},
          {"last_reason", node_reason_json(streak.last_reason)}};
}

using CardsByNode = std::map<NodePlace, std::vector<nlohmann::ordered_json>>;

CardsByNode cards_by_node(const std::vector<CardState>& cards, const NodeList& list) {
  std::map<RunKey, std::string> names;
  for (const auto& node : list.nodes) {
    for (const auto& job : node.jobs) names[job.run] = job.name;
  }
  CardsByNode found;
  for (const auto& card : cards) {
    const NodePlace place{card.pool, card.node_number ? std::to_string(*card.node_number) : card.node};
    auto& view = found[place].emplace_back(card_json(card));
    view["jobs"] = nlohmann::ordered_json::array();
    for (const auto& run : card.runs) {
      if (names.contains(run)) view["jobs"].push_back(names.at(run));
    }
  }
  return found;
}

const char* node_state(const NodeView& node, bool is_failing) {
  if (node.is_down()) return "down";
  if (is_failing) return "failing";
  if (node.units_down > 0) return "degraded";
  if (node.is_reserved) return "reserved";
  return node.units_used > 0 || !node.jobs.empty() ? "busy" : "idle";
}

nlohmann::ordered_json node_json(const NodeView& node, const char* state,
                                 const CardsByNode::mapped_type& accelerators) {
  auto jobs = nlohmann::ordered_json::array();
  for (const auto& job : node.jobs) jobs.push_back({{"job", job.name}, {"units", job.units}});
  return {{"pool", node.place.pool}, {"node", node.place.node},       {"state", state}, {"why_down", node.why_closed},
          {"units", node.units},     {"units_used", node.units_used}, {"jobs", jobs},   {"accelerators", accelerators}};
}

HttpResponse show_nodes(const std::vector<CardState>& cards, const NodeList& list) {
  auto cards_at = cards_by_node(cards, list);
  std::set<NodePlace> failing;
  auto failures = nlohmann::ordered_json::array();
  for (const auto& streak : list.failures) {
    failing.insert(streak.place);
    if (!streak.place.node.empty()) cards_at.try_emplace(streak.place);
    failures.push_back(streak_json(streak));
  }
  auto nodes = nlohmann::ordered_json::array();
  for (const auto& node : list.nodes) {
    const auto* state = list.is_current ? node_state(node, failing.contains(node.place)) : "unknown";
    nodes.push_back(node_json(node, state, cards_at[node.place]));
    cards_at.erase(node.place);
  }
  // Under Kubernetes, a node may be known only by its cards or its failures.
  for (const auto& [place, its_cards] : cards_at)
    nodes.push_back(node_json({.place = place}, failing.contains(place) ? "failing" : "unknown", its_cards));
  return {.body = to_text({{"nodes", nodes}, {"failures", failures}})};
}

}  // namespace

void list_nodes(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto render = [cards = context.cards.list()](const NodeList& list) { return show_nodes(cards, list); };
  context.handler.call(request.caller, ListNodes{}, answering<NodeList>(std::move(respond), render));
}

}  // namespace hansa::gateway
