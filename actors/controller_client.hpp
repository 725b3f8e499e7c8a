// ControllerClient: passes API calls to the controller actor from threads that are not actors.
#pragma once

#include <functional>
#include <memory>

#include "actors/site.hpp"
#include "hansa/types/api.hpp"

namespace hansa {

class ControllerClient {
 public:
  explicit ControllerClient(std::shared_ptr<Addresses> addresses) : addresses_(std::move(addresses)) {}

  // Keeps the contract of AskController (src/site/requests/ask_controller.hpp). The submission of a single job is
  // served on the caller's own thread if no other caller is waiting.
  void operator()(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer) const;

 private:
  std::shared_ptr<Addresses> addresses_;
};

}  // namespace hansa
