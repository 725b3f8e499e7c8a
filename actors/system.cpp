#include "actors/system.hpp"

#include <atomic>
#include <future>
#include <thread>

#include "actors/adapter_actors.hpp"
#include "actors/controller_actor.hpp"
#include "actors/link_actor.hpp"
#include "actors/messages.hpp"
#include "actors/store_actor.hpp"
#include "protocol/wire/codec.hpp"
#include "protocol/wire/files_probe.hpp"
#include "protocol/wire/urgency.hpp"
#include "src/base/log/log.hpp"

namespace hansa {
namespace {

struct BeginAnew {};
// A fault that comes again with every start must not keep the site busy with restarts.
constexpr auto pause_before_restart = std::chrono::seconds(2);

std::string_view name_of(Role role) {
  switch (role) {
    case Role::controller:
      return "controller";
    case Role::store:
      return "store";
    case Role::link:
      return "link";
    case Role::backend:
      return "backend";
    case Role::staging:
      return "staging";
  }
  return "actor";
}

}  // namespace
}  // namespace hansa

HANSA_ACTOR_MESSAGE(BeginAnew)

namespace hansa {

void Inbox::on_frame(const SiteName& from, Lane lane, std::string_view frame) {
  if (lane == Lane::control) {
    take_in(from, frame);
  } else if (auto* staging = staging_.load()) {
    auto message = decode_bulk_frame(frame);
    const auto* log = message ? std::get_if<LogData>(&*message) : nullptr;
    if (log != nullptr && answers_files_probe(*log)) {
      tell_probe_answered(from, *log);
    } else if (message) {
      staging->on_bulk_frame(from, std::move(*message));
    } else if (bad_bulk_frames_.fetch_add(1) % 100 == 0) {
      log_event(LogSeverity::warn, "bulk_frame_dropped", {{"peer", from.value}, {"text", message.error().text}});
    }
  }
}

// The intake bounds what a peer can put into the controller's mailbox this way.
void Inbox::tell_probe_answered(const SiteName& from, const LogData& answer) {
  auto pass = intake_.admit(from, 0, false);
  if (!pass) return note_flood(from);
  addresses_->tell(Role::controller,
                   FilesProbeAnswered{.peer = from, .came_back = !answer.bytes.empty(), .pass = std::move(pass)});
}

// Probes and renewals go before what waits of anybody.
void Inbox::take_in(const SiteName& from, std::string_view frame) {
  const bool urgent = begins_urgently(frame);
  auto pass = intake_.admit(from, frame.size(), urgent);
  if (!pass) return note_flood(from);
  FrameCame message{.from = from, .frame = std::string(frame), .urgent = urgent, .pass = std::move(pass)};
  urgent ? addresses_->tell_first(Role::link, std::move(message)) : addresses_->tell(Role::link, std::move(message));
}

void Inbox::note_flood(const SiteName& from) {
  const auto now = std::chrono::steady_clock::now();
  auto& last = floods_noted_[from];
  if (last != std::chrono::steady_clock::time_point{} && now - last < std::chrono::seconds(10)) return;
  last = now;
  log_event(LogSeverity::warn, "peer_floods",
            {{"peer", from.value},
             {"frames_dropped", std::to_string(frames_refused_total())},
             {"text", "this peer sends more than this site can process; frames are dropped"}});
}

void Inbox::on_link(const SiteName& peer, Lane lane, bool up) {
  if (lane == Lane::control) {
    addresses_->tell_first(Role::link, LinkUpOrDown{.peer = peer, .up = up});
    return;
  }
  addresses_->tell(Role::controller, FilesLinkChanged{.peer = peer, .up = up});
  if (auto* staging = staging_.load()) staging->on_link(peer, up);
}

// It goes by the link actor, so that it reaches the controller after the news that the link is down.
void Inbox::on_link_failure(const SiteName& peer, const Reason& why) {
  addresses_->tell_first(Role::link, LinkFailed{.peer = peer, .why = why});
}

void Inbox::on_event(BackendEvent event) {
  addresses_->tell(Role::controller, BackendSaid{std::move(event)});
}

void Inbox::on_event(StagingEvent event) {
  addresses_->tell(Role::controller, StagingSaid{std::move(event)});
}

namespace {

// Watches every shell of the site.
class Supervisor : public Actor {
 public:
  Supervisor(caf::actor_config& config, SitePorts ports, std::shared_ptr<Addresses> addresses,
             std::shared_ptr<Committer> committer, std::shared_ptr<Outbox> outbox,
             std::function<void(std::string)> on_fatal, std::function<void()> begin_anew)
      : Actor(config),
        ports_(std::move(ports)),
        addresses_(std::move(addresses)),
        committer_(std::move(committer)),
        outbox_(std::move(outbox)),
        on_fatal_(std::move(on_fatal)),
        begin_anew_(std::move(begin_anew)) {}

  caf::behavior make_behavior() override {
    spawn_role(Role::store);
    spawn_role(Role::link);
    spawn_role(Role::backend);
    spawn_role(Role::staging);
    return {[this](const BeginAnew&) { begin_anew_(); }};
  }

  void watch(Role role, const caf::actor& actor) {
    when_ended(actor, [this, role](const caf::error& reason) { went_down(role, reason); });
    addresses_->set(role, actor);
  }

 private:
  SitePorts ports_;
  std::shared_ptr<Addresses> addresses_;
  std::shared_ptr<Committer> committer_;
  std::shared_ptr<Outbox> outbox_;
  std::function<void(std::string)> on_fatal_;
  std::function<void()> begin_anew_;

  void spawn_role(Role role) {
    switch (role) {
      case Role::store:
        return watch(role, system().spawn<StoreActor, caf::detached>(ports_, addresses_, committer_, outbox_));
      case Role::link:
        return watch(role, system().spawn<LinkActor>(ports_, addresses_));
      case Role::backend:
        return watch(role, system().spawn<BackendActor, caf::detached>(ports_));
      case Role::staging:
        return watch(role, system().spawn<StagingActor, caf::detached>(ports_));
      case Role::controller:
        return;
    }
  }

  void went_down(Role role, const caf::error& reason) {
    if (reason == caf::exit_reason::user_shutdown) return;
    const auto text = "the " + std::string(name_of(role)) + " failed";
    if (role == Role::store || role == Role::controller || !begin_anew_) {
      on_fatal_(text + "; restart the daemon: what it acknowledged is on disk");
      return;
    }
    const auto pause = std::chrono::milliseconds(pause_before_restart);
    log_event(LogSeverity::error, "actor_failed",
              {{"actor", std::string(name_of(role))}, {"restart_in_ms", std::to_string(pause.count())}});
    addresses_->tell(Role::controller, Degraded{.problem = text + ", and the daemon is restarting"});
    tell_self(BeginAnew{}, pause);
  }
};

}  // namespace

struct SiteSystem::Parts {
  SitePorts ports;
  std::shared_ptr<Addresses> addresses;
  std::function<void(std::string)> on_fatal;
  std::function<void()> begin_anew;
  std::shared_ptr<ActorRuntime> runtime;
  caf::actor_system& system = runtime->system();
  caf::actor supervisor = {};
};

SiteSystem::SiteSystem(SitePorts ports, std::shared_ptr<Addresses> addresses, std::function<void(std::string)> on_fatal,
                       std::function<void()> begin_anew, std::shared_ptr<ActorRuntime> runtime)
    : parts_(new Parts{std::move(ports), std::move(addresses), std::move(on_fatal), std::move(begin_anew),
                       std::move(runtime)}) {}

SiteSystem::~SiteSystem() {
  stop();
}

void SiteSystem::start(std::unique_ptr<Controller> controller, StoredState stored) {
  auto& p = *parts_;
  const auto committer = std::make_shared<Committer>(p.ports);
  const auto outbox = std::make_shared<Outbox>(p.ports, p.addresses, committer);
  auto supervisor = p.system.spawn<Supervisor>(p.ports, p.addresses, committer, outbox, p.on_fatal, p.begin_anew);
  p.supervisor = supervisor;
  // The brain starts last, when everyone that it speaks to is there.
  while (!p.addresses->get(Role::staging)) std::this_thread::yield();
  const auto brain = p.system.spawn<ControllerActor>(std::move(controller), std::move(stored), p.ports, p.addresses,
                                                     committer, outbox);
  p.addresses->set(Role::controller, brain);
  tell_actor(brain, BeginSite{});
  brain->attach_functor([fatal = p.on_fatal](const caf::error& reason) {
    if (reason && reason != caf::exit_reason::user_shutdown) {
      fatal("the controller failed; restart the daemon: what it acknowledged is on disk");
    }
  });
}

void SiteSystem::ask(Caller caller, ApiCall call, std::function<void(ApiReply)> answer) {
  parts_->addresses->tell(Role::controller, UserAsks{std::move(caller), std::move(call), std::move(answer)});
}

void SiteSystem::set_peers(std::vector<KnownSite> known) {
  parts_->addresses->tell(Role::controller, PeersConfigured{std::move(known)});
}

void SiteSystem::set_policy(std::shared_ptr<const Policy> policy) {
  parts_->addresses->tell(Role::controller, PolicyChanged{std::move(policy)});
}

void SiteSystem::stop() {
  auto& p = *parts_;
  p.runtime->stop_adapters();  // they ask the controller
  const auto brain = p.addresses->get(Role::controller);
  if (!brain) return;
  auto done = std::make_shared<std::promise<void>>();
  auto finished = done->get_future();
  // A brain that failed drops the message, and the promise with it: nobody waits for that one.
  tell_actor(brain, StopSite{.done = [done = std::move(done)] { done->set_value(); }});
  finished.wait_for(std::chrono::seconds(5));
  // The supervisor first: it would start again what had just failed, and nobody would end that.
  caf::anon_send_exit(p.supervisor, caf::exit_reason::user_shutdown);
  caf::scoped_actor(p.system)->wait_for(p.supervisor);
  p.supervisor = nullptr;
  for (const auto role : {Role::controller, Role::link, Role::backend, Role::staging, Role::store}) {
    // In the order of the mailbox: what was said before is still carried out.
    if (const auto actor = p.addresses->get(role)) {
      tell_actor(actor, caf::exit_msg{caf::actor_addr{}, caf::exit_reason::user_shutdown});
    }
  }
  p.addresses->clear();
  cancel_timers(p.system);
  p.system.await_all_actors_done();  // whoever still carries a command out needs its adapter
}

}  // namespace hansa
