// How plain classes ask an adapter that runs as a supervised actor
// (docs/contributors/decisions/0020-actors-are-shells.md).
//
// Any thread may ask, without blocking. Each call gets one answer: the adapter's, or an error on timeout or failure.
// All answer callbacks share one thread, so they must be quick. Once the AdapterHost stops, calls are dropped.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "src/base/os/shared_resources.hpp"

namespace hansa {

template <class T>
using AnswerTo = std::function<void(Result<T>)>;

// What an adapter keeps between calls. Only its actor touches this state, and makes a new one after a failure.
class AdapterState {
 public:
  virtual ~AdapterState() = default;
  // First called `tick_every` after the adapter has handled a call, then at that interval until it returns false.
  virtual bool tick() = 0;
};

// With `make_state`, one actor handles the calls in order. Otherwise each call gets its own actor, within `sharing`.
struct AdapterOptions {
  std::string name;
  std::function<std::unique_ptr<AdapterState>()> make_state = {};
  Duration tick_every{0};
  SharingRule sharing = {};
};

// For an adapter that keeps no state of its own: `on_tick` takes the place of AdapterState::tick().
inline AdapterOptions timer_adapter(std::string name, Duration every, const std::function<bool()>& on_tick) {
  struct Timer final : AdapterState {
    explicit Timer(std::function<bool()> function) : call(std::move(function)) {}
    bool tick() override { return call(); }
    std::function<bool()> call;
  };
  return {std::move(name), [on_tick] { return std::make_unique<Timer>(on_tick); }, every};
}

struct AdapterTimeout {
  Duration after{0};
  Error error;
};

struct AdapterCall {
  using Value = std::shared_ptr<void>;
  std::shared_ptr<const AdapterOptions> adapter;
  std::function<void(AdapterState*, AnswerTo<Value>)> run;
  AnswerTo<Value> answer = {};  // empty if the caller wants no answer
  AdapterTimeout timeout = {};
  ShareHolder user = {};
};

// Runs the adapters' actors. It must be stopped before anything that its calls refer to is destroyed.
class AdapterHost {
 public:
  virtual ~AdapterHost() = default;
  virtual void call(AdapterCall call) = 0;
  // Stopping waits for the calls that are running, so a long call must check this flag and return early.
  virtual const std::atomic<bool>& stopping() const = 0;
};

template <class State = AdapterState>
class Adapter {
 public:
  Adapter(AdapterHost& host, AdapterOptions options)
      : host_(host), options_(std::make_shared<const AdapterOptions>(std::move(options))) {}

  // `question` may keep its reply callback, and call it later from any thread.
  template <class T>
  void ask(AdapterTimeout timeout, std::function<void(State*, AnswerTo<T>)> question, AnswerTo<T> answer,
           ShareHolder user = {}) const {
    using Value = AdapterCall::Value;
    auto run = [question = std::move(question)](AdapterState* state, const AnswerTo<Value>& reply) {
      question(static_cast<State*>(state),
               [reply](Result<T> result) { reply(Value(std::make_shared<Result<T>>(std::move(result)))); });
    };
    auto unpack = [answer = std::move(answer)](const Result<Value>& value) {
      value ? answer(std::move(*static_cast<Result<T>*>(value->get()))) : answer(value.error());
    };
    host_.call({options_, std::move(run), std::move(unpack), std::move(timeout), std::move(user)});
  }

  // Like ask(), for work that blocks. Work that is still queued at the timeout never begins.
  template <class T>
  void ask_for(AdapterTimeout timeout, std::function<Result<T>()> work, AnswerTo<T> answer,
               ShareHolder user = {}) const {
    auto question = [work = std::move(work)](State*, const AnswerTo<T>& reply) { reply(work()); };
    ask<T>(std::move(timeout), std::move(question), std::move(answer), std::move(user));
  }

  void tell(std::function<void(State&)> news) const {
    host_.call(
        {options_, [news = std::move(news)](AdapterState* state, const auto&) { news(*static_cast<State*>(state)); }});
  }
  // Like tell(), for a message from a peer. The message is dropped if too many from that peer are waiting.
  void offer(const SiteName& from, std::function<void(State&)> news) {
    if (const auto place = offered_.take({.party = from.value}))
      tell([place, news = std::move(news)](State& state) { news(state); });
  }

 private:
  AdapterHost& host_;
  const std::shared_ptr<const AdapterOptions> options_;
  Shares offered_{shared_by_users(4'096)};
};

}  // namespace hansa
