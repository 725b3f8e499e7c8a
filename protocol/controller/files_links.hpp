// FilesLinks: finds the connected sites with which this site cannot exchange files.
//
// Problem: files have their own port. If it is closed or announced wrongly, messages still pass and every site looks
// well, but jobs wait for their files for ever. Idea: the transport reports both connections. A site is reported once
// it has been connected for messages, but not for files, for longer than dialling may take.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

class FilesLinks {
 public:
  // A missing files connection is reported after this long. A working one is dialled within three seconds.
  static constexpr Duration patience = std::chrono::seconds(5);

  struct Change {
    SiteName site;
    bool missing = false;
    bool restored = false;  // files travel again; if both flags are false, the site has disconnected
  };

  void set_messages(Instant now, const SiteName& site, bool up);
  void set_files(Instant now, const SiteName& site, bool up);
  std::vector<Change> take_changes(Instant now);
  std::optional<Instant> deadline() const { return next_; }

 private:
  struct Peer {
    bool messages = false;
    bool files = false;
    bool told = false;  // take_changes() has reported the missing connection
    Instant since{};    // since when the connection for files is missing

    bool lacks_files() const { return messages && !files; }
  };

  void change(Instant now, const SiteName& site, bool Peer::*connection, bool up);

  std::map<SiteName, Peer> peers_;
  std::optional<Instant> next_;  // when take_changes() may have something to tell
};

}  // namespace hansa
