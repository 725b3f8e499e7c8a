// DaemonWatch: notices two daemons that speak for one site, and listens to one of them.
//
// Problem: somebody restores a site elsewhere, or copies its machine, while the original runs. Both have the site's
// keys. If the copy were believed, the original's runs would be taken for lost and placed again. Idea: a daemon has an
// id of its own. A restored site says so in its Hello; it counts only once the original has been silent for `silence`.
// Of two that speak in turns, the one that was there first counts. The other is heard again when the first is silent.
//
// Invariant: of the daemons of one site no more than one counts at a time. Contract:
// docs/contributors/protocol/04-handoff.md, "Two daemons of one site".
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/controller/store_book.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class DaemonWatch {
 public:
  // Longer than a restart, and than a connection takes to come back when two daemons dispute it. A site that is
  // restored waits so long before its peers listen to it.
  static constexpr Duration silence = std::chrono::seconds(30);

  explicit DaemonWatch(const StoreBook& stores) : stores_(stores) {}

  // Takes note of a message of that site. False when it comes from a daemon that does not count.
  bool hears(Now now, const SiteName& from, const Message& message, Effects& out);
  // The greeting of such a daemon, once the original has been silent long enough: it counts from here on.
  std::optional<Hello> take_greeting(Now now, const SiteName& from);
  // A greeting holds for its connection: the next one may be of another daemon, with another store.
  void link_down(const SiteName& site);
  // Whether another daemon of that site spoke within the last minutes.
  bool has_another(Now now, const SiteName& site) const;
  // Whether the daemon that counts was still heard `silence` after the waiting one first greeted.
  bool original_lives(const SiteName& site) const;

 private:
  struct Site {
    DaemonId daemon;  // the one that counts
    Instant heard{};
    Instant greeted{};
    std::vector<DaemonId> former;  // those before it, the latest last
    std::vector<DaemonId> copies;  // those that were found to be second
    std::optional<Hello> waiting;  // of a daemon that does not count
    bool has_hung_up = false;      // since that greeting
    bool said_goodbye = false;     // the one that counts
    bool has_warned = false;       // of the second one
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
