// DaemonWatch: notices two daemons that speak for one site, and listens to one of them.
//
// Problem: somebody restores a site elsewhere, or copies its machine, while the original runs. Both have the site's
// keys. If the copy were believed, the original's runs would be taken for lost and placed again. Idea: each daemon has
// its own id, and this site accepts one daemon of each peer. A daemon whose Hello says that it is restored, or a clone
// that came second, is ignored until the original has been silent for `silence`.
//
// Invariant: at most one daemon of a site is accepted at a time. Contract: docs/contributors/protocol/04-handoff.md,
// "Two daemons of one site".
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/controller/store_book.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class DaemonWatch {
 public:
  // How long the original must be silent before peers listen to a restored site. It is longer than a restart, and
  // longer than a connection takes to come back when two daemons compete for it.
  static constexpr Duration silence = std::chrono::seconds(30);

  explicit DaemonWatch(const StoreBook& stores) : stores_(stores) {}

  // Call it for each message of a site. Returns false if the sender is a second daemon of that site, to be ignored.
  bool hears(Now now, const SiteName& from, const Message& message, Effects& out);
  // Returns an ignored daemon's Hello once the original has been silent long enough, and accepts that daemon from then.
  // If this daemon has never heard the original, it is enough that gossip shows the new store.
  std::optional<Hello> take_greeting(Now now, const SiteName& from);
  // Voids the Hello that is kept for an ignored daemon: the site's next connection may come from another daemon.
  void link_down(const SiteName& site);
  // The daemon of that site whose messages are accepted, and the one that is ignored for now. Zero if there is none.
  DaemonId accepted(const SiteName& site) const;
  DaemonId ignored(const SiteName& site) const;
  // Whether a second daemon of that site, beside the accepted one, was noticed within the last two minutes.
  bool has_another(Now now, const SiteName& site) const;
  // Whether the site's original daemon was still heard `silence` after the first Hello of the ignored copy.
  bool original_lives(const SiteName& site) const;

 private:
  struct Site {
    DaemonId daemon;  // the daemon whose messages are accepted
    Instant heard{};
    Instant greeted{};
    std::vector<DaemonId> former;  // the daemons that were accepted earlier, the latest last
    std::vector<DaemonId> copies;  // daemons that turned out to run beside the original
    std::optional<Hello> waiting;  // the Hello of a second daemon, which is ignored for now
    bool has_hung_up = false;      // the connection that brought `waiting` has ended
    bool said_goodbye = false;     // `daemon` has announced that it stops
    bool has_warned = false;       // the event about a second daemon was logged
    std::optional<Instant> second_heard;
    std::map<DaemonId, Instant> waiting_since;  // the first greeting of each daemon that had to wait
  };

  bool greeted(Now now, const SiteName& from, Site& site, const Hello& hello, Effects& out);
  bool is_second(Now now, const SiteName& from, Site& site, const Hello& hello) const;
  static void change_daemon(Site& site, const DaemonId& daemon);
  static void note_second(Now now, const SiteName& from, Site& site, Effects& out);

  const StoreBook& stores_;
  std::map<SiteName, Site> sites_;
};

}  // namespace hansa
