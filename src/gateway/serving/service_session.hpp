// A connection whose request names the address of a service. Its key opens that service and nothing else.
#pragma once

#include "src/gateway/apps/proxy_session.hpp"

namespace hansa::gateway {

std::shared_ptr<Session> make_service_session(GatewayServer& server, AppConnection connection);

}  // namespace hansa::gateway
