// GET /v1/shares. The controller decides which accounts a caller sees.
#include <nlohmann/json.hpp>

#include "src/api/json/json_common.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {

static HttpResponse shares_text(const ShareList& list) {
  auto shares = nlohmann::ordered_json::array();
  for (const auto& share : list.shares) {
    shares.push_back({{"origin", share.name.origin.value},
                      {"budget", share.name.budget},
                      {"user", share.name.user},
                      {"weight", share.weight},
                      {"usage_core_s", share.usage},
                      {"usage_here_core_s", share.usage_here},
                      {"part_by_weight", share.part_by_weight},
                      {"part_of_usage", share.part_of_usage},
                      {"factor", share.factor}});
  }
  return {.body = to_text({{"site", list.site.value},
                           {"enabled", list.enabled},
                           {"half_life_s", seconds(usage_half_life)},
                           {"shares", std::move(shares)}})};
}

void list_shares(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  context.handler.call(request.caller, GetShares{}, answering<ShareList>(std::move(respond), shares_text));
}

}  // namespace hansa::gateway
