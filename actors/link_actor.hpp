// The link's shell: messages to frames and back, with one Session a peer. The transport itself owns its thread.
//
// A Hello may be lost, or come before the other side is ready. So it is repeated until the peer says something else: it
// says nothing else before it has read our Hello. And one side can lose a connection that stands for the other: a Hello
// from a peer that has heard ours is answered, but only so often, or two could go on greeting each other for ever. When
// both dialled at once one of two connections goes in the very moment of greeting: the first repetitions come quickly,
// or the first call for bids would be lost meanwhile.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>

#include "actors/caf.hpp"
#include "actors/messages.hpp"
#include "actors/site.hpp"
#include "protocol/wire/session.hpp"

namespace hansa {

class LinkActor : public Actor {
 public:
  LinkActor(caf::actor_config& config, SitePorts ports, std::shared_ptr<Addresses> addresses);
  caf::behavior make_behavior() override;

 private:
  SitePorts ports_;
  std::shared_ptr<Addresses> addresses_;
  std::optional<Hello> hello_;
  std::map<SiteName, Session> sessions_;
  std::set<SiteName> up_;
  std::set<SiteName> unheard_;  // up, and have said nothing yet that proves they read our Hello
  // The last that came of each before this site could greet, which can only be a Hello. Read sooner, it would have the
  // brain speak to a peer that has not been greeted, and drops what it hears.
  std::map<SiteName, FrameCame> early_;
  struct Answers {
    Instant since;
    int count = 0;
  };
  std::map<SiteName, Answers> answers_;  // to Hellos that came again
  static constexpr Duration repeat_first = std::chrono::milliseconds(20), repeat_last = std::chrono::milliseconds(500);
  Duration repeat_after_ = repeat_first;
  bool repeating_ = false;
  std::map<std::string, Instant> logged_;

  Session& session(const SiteName& peer);
  void link_changed(const LinkUpOrDown& message);
  void greet(const GreetWith& message);
  void open(const SiteName& peer);
  void repeat_hello();
  void greet_again(const SiteName& peer);
  void greet_back(const SiteName& peer);
  bool may_answer(const SiteName& peer);
  void keep_repeating();
  void to_peers(ToPeers& message);
  void send(const SiteName& peer, std::vector<Message> messages, Haste haste);
  void frame_came(const FrameCame& message);
  void heard(const FrameCame& frame, Deliver delivered);
  void heard(const FrameCame& frame, const Drop& dropped);
  void heard(const FrameCame& frame, const CutOff& verdict);
  void cut_off(const SiteName& peer, Duration for_how_long);
  void log_rarely(const std::string& event, const SiteName& peer, const std::string& text);
};

}  // namespace hansa
