#include "actors/runtime.hpp"

#include <future>
#include <thread>

#include "actors/failure.hpp"
#include "actors/messages.hpp"
#include "messages/limits.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/fair_queue.hpp"
#include "src/base/os/thread_name.hpp"

namespace hansa {
namespace {

// Each adapter actor holds a copy until it ends. stop_adapters() waits until the last copy is destroyed.
using StopGuard = std::shared_ptr<std::promise<void>>;
using AdapterKey = std::shared_ptr<const AdapterOptions>;

class AdapterShell : public Actor {
 public:
  AdapterShell(caf::actor_config& config, AdapterKey adapter, StopGuard guard)
      : Actor(config, 16), adapter_(std::move(adapter)), guard_(std::move(guard)) {
    set_exception_handler([this](const std::exception_ptr& thrown) { return end_with(adapter_->name, thrown); });
  }
  void on_exit() override { guard_.reset(); }

 protected:
  static AnswerTo<AdapterCall::Value> reply_by(const caf::response_promise& promise) {
    return [response = std::make_shared<PendingResponse>(promise)](Result<AdapterCall::Value> value) {
      response->deliver(AdapterAnswered{std::move(value)});
    };
  }

  const AdapterKey adapter_;
  StopGuard guard_;
};

// The actor of an adapter that keeps state. It has its own thread, because its calls may block.
class StatefulAdapter final : public AdapterShell {
 public:
  using AdapterShell::AdapterShell;

  caf::behavior make_behavior() override {
    name_this_thread(adapter_->name);
    kept_ = adapter_->make_state();
    return {[this](const AdapterCall& call) {
              auto promise = make_response_promise();
              call.run(kept_.get(), reply_by(promise));
              if (!std::exchange(is_ticking_, true)) tell_self(TimeToTick{}, adapter_->tick_every);
              return promise;
            },
            [this](const TimeToTick&) {
              is_ticking_ = kept_->tick();
              if (is_ticking_) tell_self(TimeToTick{}, adapter_->tick_every);
            }};
  }
  void on_exit() override {
    kept_.reset();  // this drops the unsent replies, so their callers get an error
    AdapterShell::on_exit();
  }

 private:
  std::unique_ptr<AdapterState> kept_;
  bool is_ticking_ = false;
};

class AdapterWorker final : public AdapterShell {
 public:
  using AdapterShell::AdapterShell;

  caf::behavior make_behavior() override {
    name_this_thread(adapter_->name);
    return {[this](DoAdapterWork& message) {
      const auto work = std::move(message);
      if (std::chrono::steady_clock::now() < work.until) {
        work.call.run(nullptr, work.reply);
      } else {
        work.reply(work.call.timeout.error);
      }
      quit();
    }};
  }
};

// Starts a worker for each call, within the adapter's limits. It never blocks, and so has no thread.
class ParallelAdapter final : public AdapterShell {
 public:
  using AdapterShell::AdapterShell;

  caf::behavior make_behavior() override {
    return {[this](AdapterCall& call) {
      auto promise = make_response_promise();
      const auto until = std::chrono::steady_clock::now() + call.timeout.after;
      add({std::move(call), reply_by(promise), until});
      return promise;
    }};
  }
  void on_exit() override {
    queue_.clear();
    AdapterShell::on_exit();
  }

 private:
  void add(DoAdapterWork work) {
    const auto kept = std::make_shared<DoAdapterWork>(std::move(work));
    if (!queue_.push(kept->call.user, [this, kept](Share share) { start(std::move(*kept), std::move(share)); }))
      return kept->reply(overloaded({ReasonCode::too_many_at_once, {{"what", adapter_->name}}}));
    queue_.start_what_fits();
  }

  void start(DoAdapterWork work, Share share) {
    const auto worker = system().spawn<AdapterWorker, caf::detached>(adapter_, guard_);
    when_ended(worker, [this, share = std::move(share)](const caf::error&) mutable {
      share.reset();
      queue_.start_what_fits();
    });
    tell_actor(worker, std::move(work));
  }

  FairQueue queue_{adapter_->sharing};
};

// Starts the adapters' actors, and sends them requests for callers that are not actors. It has its own thread, so that
// the callers' callbacks can't delay the controller.
class AdapterSupervisor final : public Actor {
 public:
  AdapterSupervisor(caf::actor_config& config, StopGuard guard) : Actor(config), guard_(std::move(guard)) {}

  caf::behavior make_behavior() override {
    name_this_thread("adapters");
    return {[this](AdapterCall& call) {
      const auto actor = actor_of(call.adapter);
      call.answer ? ask(actor, std::move(call)) : tell_actor(actor, std::move(call));
    }};
  }
  void on_exit() override {
    for (const auto& [adapter, actor] : std::exchange(actors_, {}))
      caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
    guard_.reset();
  }

 private:
  caf::actor actor_of(const AdapterKey& adapter) {
    auto& actor = actors_[adapter];
    if (actor) return actor;
    actor = adapter->make_state ? system().spawn<StatefulAdapter, caf::detached>(adapter, guard_)
                                : system().spawn<ParallelAdapter>(adapter, guard_);
    when_ended(actor, [this, adapter](const caf::error&) {
      log_event(LogSeverity::error, "actor_failed", {{"actor", adapter->name}, {"restart_in_ms", "0"}});
      actors_.erase(adapter);
    });
    return actor;
  }

  void ask(const caf::actor& actor, AdapterCall call) {
    const auto answer = [to = std::make_shared<AnswerTo<AdapterCall::Value>>(std::exchange(call.answer, {})),
                         adapter = call.adapter](const Result<AdapterCall::Value>& value) {
      try {
        (*to)(value);
      } catch (...) {  // an exception in one caller's callback must not end all adapters
        end_with(adapter->name, std::current_exception());
      }
    };
    const auto timeout = call.timeout;
    request_within<AdapterAnswered>(
        actor, timeout.after, std::move(call), [answer](const AdapterAnswered& answered) { answer(answered.value); },
        [answer, timeout](bool is_late) {
          answer(is_late ? timeout.error : internal_error(ReasonCode::part_restarted));
        });
  }

  StopGuard guard_;
  std::map<AdapterKey, caf::actor> actors_;
};

// The number of threads that the controller actor and the link actor share. Passing a message between threads costs a
// wake-up, so with few cores one thread is faster than two.
std::size_t shared_threads() {
  return std::thread::hardware_concurrency() > 2 ? 2 : 1;
}

}  // namespace

struct ActorRuntime::Parts {
  caf::actor_system_config config;
  caf::actor_system system{share_threads(config, shared_threads())};
  caf::actor supervisor;
  std::future<void> adapters_ended;
};

ActorRuntime::ActorRuntime() : parts_(std::make_unique<Parts>()) {
  const auto guard = std::make_shared<std::promise<void>>();
  parts_->adapters_ended = guard->get_future();
  parts_->supervisor = system().spawn<AdapterSupervisor, caf::detached>(guard);
}

ActorRuntime::~ActorRuntime() {
  stop_adapters();
  cancel_timers(system());
}

void ActorRuntime::call(AdapterCall call) {
  if (!stopping_) tell_actor(parts_->supervisor, std::move(call));
}

void ActorRuntime::stop_adapters() {
  if (!stopping_.exchange(true)) caf::anon_send_exit(parts_->supervisor, caf::exit_reason::user_shutdown);
  parts_->adapters_ended.wait();
}

caf::actor_system& ActorRuntime::system() {
  return parts_->system;
}

}  // namespace hansa
