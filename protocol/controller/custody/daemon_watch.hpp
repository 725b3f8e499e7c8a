// DaemonWatch: notices two daemons that speak for one site, and listens to one of them.
//
// Problem: somebody restores a site elsewhere, or copies its machine, while the original runs. Both have the site's
// keys. If the copy were believed, the original's runs would be taken for lost and placed again. Idea: a daemon has an
// id of its own. A restored site says so in its Hello; it counts only once the original has been silent for `silence`.
// If two speak in turns, the one that was there first counts. The other is heard again when the first is silent.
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
  // How long the original must be silent before peers listen to a restored site. It is longer than a restart, and
  // longer than a connection takes to come back when two daemons compete for it.
  static constexpr Duration silence = std::chrono::seconds(30);

  explicit DaemonWatch(const StoreBook& stores) : stores_(stores) {}

  // Call it for each message of a site. Returns false if the message comes from a daemon that does not count.
  bool hears(Now now, const SiteName& from, const Message& message, Effects& out);
  // Returns a waiting daemon's Hello once the original has been silent long enough. That daemon counts from then on.
  std::optional<Hello> take_greeting(Now now, const SiteName& from);
  // Voids a waiting Hello, because the next connection may be of another daemon, with another store.
  void link_down(const SiteName& site);
  // Whether another daemon of that site spoke within the last minutes.
  bool has_another(Now now, const SiteName& site) const;
  // Whether the daemon that counts was still heard `silence` after the waiting one first greeted.
  bool original_lives(const SiteName& site) const;

 private:
  struct Site {
    DaemonId daemon;  // the daemon that counts
    Instant heard{};
    Instant greeted{};
    std::vector<DaemonId> former;  // the daemons that counted before it, the latest last
    std::vector<DaemonId> copies;  // daemons that turned out to run beside the original
    std::optional<Hello> waiting;  // the Hello of a daemon that does not count
    bool has_hung_up = false;      // the connection has ended since that Hello
    bool said_goodbye = false;     // the daemon that counts has announced its stop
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
