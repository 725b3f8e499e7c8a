// The site's accelerators, and the results of `hansa check`.
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_use.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {

void list_accelerators(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  auto cards = nlohmann::ordered_json::array();
  for (const auto& card : context.cards.list()) cards.push_back(card_json(card));
  respond({.body = to_text({{"accelerators", cards}})});
}

void note_check(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto passed = request.parameter("passed").value_or("");
  if (passed != "true" && passed != "false") return respond(bad_parameter("passed", ReasonCode::must_be_flag));
  const auto noted = context.cards.note_check(arguments.front(), passed == "true");
  respond(noted ? HttpResponse{.body = R"({"acknowledged":true})"} : problem(noted.error()));
}

}  // namespace hansa::gateway
