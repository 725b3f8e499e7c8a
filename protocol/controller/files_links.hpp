// FilesLinks: finds the connected sites with which this site cannot exchange files.
//
// Problem: messages may pass while files don't. Every site then looks well, but jobs wait for their files for ever.
//
// Files have their own port, which may be closed or announced wrongly. The transport reports both connections, so a
// port counts as closed when a site has been connected for messages, but not for files, for longer than dialling takes.
//
// A line may also drop large packets. A connection then comes up, stalls at its first large message, and is replaced.
// So each lost connection puts the link in doubt, and large probes are sent until one is answered. The link counts as
// stalled after a minute without an answer. Probes take turns with files, so they pass on a slow or a full line.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

class FilesLinks {
 public:
  // A missing files connection is reported after this long. A working one is dialled within three seconds.
  static constexpr Duration patience = std::chrono::seconds(5);
  static constexpr Duration stalled_after = std::chrono::seconds(60);
  static constexpr Duration probe_every = std::chrono::seconds(10);
  // Each probe breaks the connection of a stalled link, which still carries short logs in between.
  static constexpr Duration probe_stalled_every = std::chrono::seconds(30);
  // A stalled connection is replaced within this time. A longer gap has another cause.
  static constexpr Duration gap_max = std::chrono::seconds(30);
  // A connection that stalls breaks within this time.
  static constexpr Duration breaks_within = std::chrono::seconds(15);

  struct Change {
    SiteName site;
    bool missing = false;
    bool restored = false;  // files travel again; if both flags are false, the site has disconnected
    bool stalled = false;   // they are missing because large messages get lost
  };

  void set_messages(Instant now, const SiteName& site, bool up);
  void set_files(Instant now, const SiteName& site, bool up);
  // A large message has passed in both directions.
  void set_passed(Instant now, const SiteName& site);
  // An older release has got a large message, and answered with a small one. This counts if the connection then holds.
  void set_passed_one_way(Instant now, const SiteName& site);
  // An operator's check has seen a large message get lost.
  void set_stalled(Instant now, const SiteName& site);

  std::vector<Change> take_changes(Instant now);
  // The sites that get a probe now. Call this after take_changes().
  std::vector<SiteName> take_probes() { return std::exchange(probes_, {}); }
  std::optional<Instant> deadline() const { return next_; }

  bool has_files_connection(const SiteName& site) const;
  // The sites that are reported as missing, or that owe the answer to a probe.
  const std::set<SiteName>& in_doubt() const { return in_doubt_; }

 private:
  enum class Trouble : std::uint8_t { none, closed, stalled };
  struct Doubt {
    std::uint32_t unanswered = 0;
    Instant first_probe{};
    Instant next_probe{};
    Instant ends_at = end_of_time;  // after an answer of an older release
    bool is_stalled = false;
  };
  struct Peer {
    bool messages = false;
    bool files = false;
    Trouble told = Trouble::none;  // what take_changes() has reported
    Instant since{};               // since when the connection for files is missing
    Instant left{};                // when the connection for messages was last lost
    std::optional<Doubt> doubt;

    bool lacks_files() const { return messages && !files; }
    bool is_away(Instant now) const { return !messages && now >= left + gap_max; }
    bool owes_answer() const { return doubt && (doubt->unanswered > 0 || doubt->is_stalled); }
  };

  void change(Instant now, const SiteName& site, bool Peer::*connection, bool up);
  void follow_doubt(Instant now, const SiteName& site, Peer& peer);
  Trouble trouble_of(Instant now, const Peer& peer);
  bool has_come(Instant now, Instant moment);

  std::map<SiteName, Peer> peers_;
  std::set<SiteName> in_doubt_;
  std::vector<SiteName> probes_;
  std::optional<Instant> next_;  // when take_changes() may have something to tell
};

}  // namespace hansa
