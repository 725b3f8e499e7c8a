// SealedChanges: has the controller seal a platform's changes and revoked tokens for the site's holders, and applies
// those that return after a restore. Any thread.
#pragma once

#include <string>

#include "src/os/adapter.hpp"
#include "src/service/ask_controller.hpp"

namespace hansa {

class TokenBook;
namespace platform {
class ChangeLog;
}

class SealedChanges {
 public:
  // `log` is null at a site that is no platform. All that is referred to outlives the adapters.
  SealedChanges(AskController controller, TokenBook& tokens, platform::ChangeLog* log, AdapterHost& adapters);

  // The log may have something to send.
  void send() const;
  // Once the controller runs, and whenever it says that records have returned.
  void fetch() const;

 private:
  class Exchange;

  AskController controller_;
  TokenBook& tokens_;
  platform::ChangeLog* log_;
  Adapter<Exchange> adapter_;
};

}  // namespace hansa
