// ActorRuntime: CAF's threads, and the supervisor of the adapters that are asked by request (src/base/os/adapter.hpp).
//
// An adapter's actor starts with its first call. When it fails, its callers get an error, and the next call starts it
// again. No other actor notices.
#pragma once

#include <memory>

#include "src/base/os/adapter.hpp"

namespace caf {
class actor_system;
}

namespace hansa {

class ActorRuntime final : public AdapterHost {
 public:
  ActorRuntime();
  ~ActorRuntime() override;

  void call(AdapterCall call) override;
  const std::atomic<bool>& stopping() const override { return stopping_; }
  // Waits for the adapter calls that are running, and drops those that have not started.
  void stop_adapters();
  caf::actor_system& system();

 private:
  struct Parts;
  std::atomic<bool> stopping_ = false;
  std::unique_ptr<Parts> parts_;
};

}  // namespace hansa
