// ControllerClient: calls from threads that are no actors, on their way to the controller.
#pragma once

#include <functional>
#include <memory>

#include "actors/site.hpp"
#include "hansa/types/api.hpp"

namespace hansa {

class ControllerClient {
 public:
  explicit ControllerClient(std::shared_ptr<Addresses> addresses) : addresses_(std::move(addresses)) {}

  // As AskController (src/site/requests/ask_controller.hpp) promises. A caller that waits for one job alone has it
  // served on its own thread.
  void operator()(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer) const;

 private:
  std::shared_ptr<Addresses> addresses_;
};

}  // namespace hansa
