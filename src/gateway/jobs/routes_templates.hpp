// The routes of templates. A job of a template passes all checks of POST /v1/jobs.
#pragma once

#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {

void list_templates(const RouteContext&, HttpRequest, const PathArguments&, Respond);
// Blocks, for minutes if it fetches an image.
void submit_template(const RouteContext&, HttpRequest, const PathArguments&, Respond);

}  // namespace hansa::gateway
