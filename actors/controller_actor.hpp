// The controller's shell: a message in, one step of the brain, its effects performed, the one timer armed.
//
// It is the only thread of control that the brain ever sees. Nothing in here decides anything about the protocol.
// A step that fails an invariant has no effects: it is logged and remembered, and this actor ends, and the site with
// it.
#pragma once

#include <exception>
#include <memory>
#include <string>

#include "actors/caf.hpp"
#include "actors/messages.hpp"
#include "actors/outbox.hpp"
#include "actors/run_log.hpp"
#include "actors/site.hpp"
#include "hansa/invariant.hpp"
#include "protocol/controller/controller.hpp"

namespace hansa {

class ControllerActor : public Actor {
 public:
  ControllerActor(caf::actor_config& config, std::unique_ptr<Controller> controller, StoredState stored,
                  SitePorts ports, std::shared_ptr<Addresses> addresses, std::shared_ptr<Committer> committer,
                  std::shared_ptr<Outbox> outbox);

  caf::behavior make_behavior() override;

 private:
  // Then it gives way: the link may share its thread, and would else read no probe while users keep it busy.
  // A submission of many jobs takes 10 ms, a probe is waited for 400 ms.
  static constexpr std::size_t messages_in_a_row = 8;

  std::unique_ptr<Controller> controller_;
  StoredState stored_;
  SitePorts ports_;
  std::shared_ptr<Addresses> addresses_;
  std::shared_ptr<Committer> committer_;
  std::shared_ptr<Outbox> outbox_;
  ClusterLog cluster_log_;
  Instant armed_ = end_of_time;
  std::uint64_t alarm_ = 0;  // the one that is set for then; earlier ones are not called off, but not heard either
  bool greeted_ = false;
  bool greets_as_copy_ = false;
  bool is_disk_short_ = false;
  bool is_awaited_ = false;  // a user, a peer or a stop waits for what was decided since the last write()
  Instant delayed_commit_at_{};

  // Runs one event through the brain and performs what comes of it.
  template <class Step>
  void dispatch(Step step);
  void flush();
  void hear_own();
  void write();
  void write_later();
  void greet_once_ready();
  void arm();
  void start();
  void measure_disk();
  caf::error fail(const std::exception_ptr& thrown) const;
  void note(const InvariantFailed& failure) const;
  std::string name_of(const JobId& job) const;
  void stop(const StopSite& message);
  void ask(UserAsks& message);
};

}  // namespace hansa
