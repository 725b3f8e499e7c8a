#include "actors/controller_actor.hpp"

#include <algorithm>
#include <utility>

#include "src/base/log/log.hpp"

namespace hansa {

ControllerActor::ControllerActor(caf::actor_config& config, std::unique_ptr<Controller> controller, StoredState stored,
                                 SitePorts ports, std::shared_ptr<Addresses> addresses,
                                 std::shared_ptr<Committer> committer, std::shared_ptr<Outbox> outbox)
    : Actor(config, messages_in_a_row),
      controller_(std::move(controller)),
      stored_(std::move(stored)),
      ports_(std::move(ports)),
      addresses_(std::move(addresses)),
      committer_(std::move(committer)),
      outbox_(std::move(outbox)) {
  set_exception_handler([this](std::exception_ptr& thrown) { return fail(thrown); });
}

caf::behavior ControllerActor::make_behavior() {
  return {
      // Only now: whatever the brain asks for may be answered at once, and must find its address.
      [this](const BeginSite&) {
        measure_disk();  // the store's first report found no address
        start();
      },
      [this](FromPeer& message) {
        for (auto& content : message.messages) {
          dispatch([&](Now now, Effects& out) { controller_->step(now, message.from, content, out); });
        }
        flush();
      },
      [this](const LinkUpOrDown& message) {
        dispatch([&](Now now, Effects& out) { controller_->link(now, message.peer, message.up, out); });
        flush();
      },
      [this](const LinkFailed& message) {
        dispatch([&](Now now, Effects& out) {
          controller_->link_failed(now, message.peer, message.why, message.cut_off_for, out);
        });
        flush();
      },
      [this](const FilesLinkChanged& message) {
        dispatch([&](Now now, Effects& out) { controller_->files_link(now, message.peer, message.up, out); });
        flush();
      },
      [this](const FilesProbeAnswered& message) {
        dispatch([&](Now now, Effects& out) {
          controller_->files_probe_answered(now, message.peer, message.came_back, out);
        });
        flush();
      },
      [this](const BackendSaid& message) {
        log_run(controller_->host(), message.event);
        cluster_log_.hear(message.event);
        dispatch([&](Now now, Effects& out) { controller_->step(now, message.event, out); });
        flush();
      },
      [this](const StagingSaid& message) {
        dispatch([&](Now now, Effects& out) { controller_->step(now, message.event, out); });
        flush();
      },
      [this](UserAsks& message) {
        ask(message);
        flush();
      },
      [this](const PeersConfigured& message) {
        dispatch([&](Now now, Effects& out) { controller_->set_peers(now, message.known, out); });
        flush();
      },
      [this](const PolicyChanged& message) {
        dispatch([&](Now now, Effects& out) { controller_->set_policy(now, message.policy, out); });
        flush();
      },
      [this](const OwnMail&) { flush(); },
      [this](const DiskState& message) {  // every two seconds
        is_disk_short_ = message.bytes_free < ports_.disk_free_min;
        controller_->set_disk(message.full, message.bytes_free);
        controller_->look_at_health(ports_.clock->now());
      },
      [this](const Degraded& message) {
        controller_->set_degraded(message.problem);
        controller_->look_at_health(ports_.clock->now());
      },
      [this](const TimeToTick& message) {
        if (message.alarm != alarm_) return;
        armed_ = end_of_time;
        dispatch([&](Now now, Effects& out) { controller_->tick(now, out); });
        flush();
      },
      [this](const StopSite& message) { stop(message); },
  };
}

void ControllerActor::start() {
  const auto problem = ports_.failed_invariants ? ports_.failed_invariants->problem() : std::nullopt;
  if (problem) {
    log_event(LogSeverity::critical, "started_read_only", {{"text", *problem}});
    return controller_->start_read_only(ports_.clock->now(), std::move(stored_), *problem);
  }
  dispatch([&](Now now, Effects& out) { controller_->start(now, std::move(stored_), out); });
  flush();
}

void ControllerActor::measure_disk() {
  const auto free = ports_.disk_free();
  is_disk_short_ = free < ports_.disk_free_min;
  controller_->set_disk(is_disk_short_, free);
}

caf::error ControllerActor::fail(const std::exception_ptr& thrown) const {
  try {
    std::rethrow_exception(thrown);
  } catch (const InvariantFailed& failure) {
    note(failure);
  } catch (const std::exception& error) {
    log_event(LogSeverity::critical, "controller_failed", {{"text", error.what()}});
  }
  return actor_failure();
}

void ControllerActor::note(const InvariantFailed& failure) const {
  const auto job = name_of(failure.job);
  log_event(LogSeverity::critical, "invariant_failed",
            {{"text", failure.what()}, {"where", failure.where}, {"job", job}});
  if (!ports_.failed_invariants) return;
  const auto noted = ports_.failed_invariants->add(ports_.clock->now().wall, job, failure.what());
  if (!noted) log_event(LogSeverity::error, "invariant_not_noted", {{"text", noted.error().text}});
}

// A guest's job is named after its origin, which its run tells.
std::string ControllerActor::name_of(const JobId& job) const {
  if (job.number == 0) return "";
  const auto& runs = controller_->host().runs();
  const auto run = runs.lower_bound({.job = job});
  const bool runs_here = run != runs.end() && run->first.job == job;
  return format_job(runs_here ? run->second.record.origin : ports_.site, job);
}

template <class Step>
void ControllerActor::dispatch(Step step) {
  Effects effects;
  step(ports_.clock->now(), effects);
  const auto is_to_peer = [this](const Send& message) { return message.to != ports_.site; };
  is_awaited_ |= !effects.replies.empty() || std::ranges::any_of(effects.send_durable, is_to_peer);
  outbox_->perform(std::move(effects));
}

// After each event: what this site says to itself, what goes to disk, its greeting, and the timer.
void ControllerActor::flush() {
  hear_own();
  write();
  greet_once_ready();
  arm();
}

void ControllerActor::hear_own() {
  for (auto own = outbox_->take_own(); !own.empty(); own = outbox_->take_own()) {
    for (const auto& message : own) {
      dispatch([&](Now now, Effects& out) { controller_->step(now, ports_.site, message.message, out); });
    }
  }
}

// While nobody waits for the brain it may wait for the disk.
void ControllerActor::write() {
  if (!is_awaited_ && ports_.commit_delay > Duration{0} && committer_->was_slow()) return write_later();
  while (mailbox().empty()) {
    const auto written = committer_->commit_at_once();
    if (written.outcome != Committer::Outcome::committed) break;
    outbox_->persisted(written.through);
    hear_own();
  }
  if (committer_->has_waiting()) addresses_->tell(Role::store, CommitWaiting{});
  is_awaited_ = false;
}

void ControllerActor::write_later() {
  const auto now = ports_.clock->now().instant;
  if (now < delayed_commit_at_ || !committer_->has_waiting()) return;
  delayed_commit_at_ = now + ports_.commit_delay;
  if (const auto store = addresses_->get(Role::store)) tell_later(store, CommitWaiting{}, ports_.commit_delay);
}

void ControllerActor::greet_once_ready() {
  if (greets_as_copy_ && !controller_->is_restoring()) {
    greets_as_copy_ = false;
    addresses_->tell(Role::link, RestoreEnded{});
  }
  if (greeted_) return;
  auto hello = controller_->hello();
  if (!hello) return;
  greeted_ = true;
  greets_as_copy_ = controller_->is_restoring();
  addresses_->tell(Role::link, GreetWith{std::move(*hello)});
}

void ControllerActor::arm() {
  const auto next = controller_->deadline();
  if (!next || *next >= armed_) return;
  armed_ = *next;
  tell_self<caf::message_priority::high>(TimeToTick{++alarm_}, *next - ports_.clock->now().instant);
}

void ControllerActor::ask(UserAsks& message) {
  if (is_disk_short_) measure_disk();  // room may have been made since the store's report
  const auto ticket = outbox_->expect(std::move(message.answer));
  dispatch([&](Now now, Effects& out) { controller_->call(now, ticket, message.caller, message.call, out); });
}

void ControllerActor::stop(const StopSite& message) {
  dispatch([&](Now now, Effects& out) { controller_->stop(now, out); });
  is_awaited_ = true;
  flush();
  outbox_->when_clear(message.done);
}

}  // namespace hansa
