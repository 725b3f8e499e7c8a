// POST /v1/site/reload: makes the daemon read its configuration files again, and answers whether it accepted them.
#include "src/api/json/json_common.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {

void reload_site(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto done = context.policy.reload("operator " + request.caller.user);
  if (!done) return respond(problem(done.error()));
  auto warnings = nlohmann::ordered_json::array();
  for (const auto& warning : done->warnings)
    warnings.push_back(
        {{"text", to_text(warning)}, {"code", to_word(warning.code)}, {"values", reason_values_json(warning)}});
  respond({.body = to_text({{"restart_needed", done->restart_needed}, {"warnings", warnings}})});
}

}  // namespace hansa::gateway
