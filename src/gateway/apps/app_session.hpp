// A connection whose request names the web origin of a job. It never reaches the API or the page.
#pragma once

#include "src/gateway/apps/proxy_session.hpp"

namespace hansa::gateway {

std::shared_ptr<Session> make_app_session(GatewayServer& server, AppConnection connection);

}  // namespace hansa::gateway
