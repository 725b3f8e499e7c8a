// A connection whose request names the web origin of a job. It never reaches the API or the page.
#pragma once

#include "src/gateway/apps/app_heads.hpp"
#include "src/gateway/session.hpp"

namespace hansa::gateway {

struct AppConnection {
  GatewayServer::SessionId id = 0;
  GatewayServer::Socket socket;
  ConnectionSlot slot;
  AppRequest request;
  std::string received;  // behind the request's head
};

std::shared_ptr<Session> make_app_session(GatewayServer& server, AppConnection connection);

}  // namespace hansa::gateway
