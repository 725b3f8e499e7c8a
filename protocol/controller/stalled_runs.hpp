// StalledRuns: frees the runs whose inputs can't come, so that their jobs can run elsewhere.
//
// Two things must hold: no files travel to the other site (FilesLinks), and the run has made no progress for a minute.
// Progress alone is no proof, since a run may wait for its turn or for room, and a chunk takes long on a slow line.
// The host gives such a run back. A host up to 0.5.0 does not, so the origin takes the job back a little later.
#pragma once

#include <map>
#include <optional>

#include "hansa/types/closed_port.hpp"
#include "protocol/controller/files_links.hpp"
#include "protocol/controller/placement/placer.hpp"

namespace hansa {

class StalledRuns {
 public:
  static constexpr Duration given_back_after = std::chrono::seconds(60);
  static constexpr Duration taken_back_after = std::chrono::seconds(90);

  // All references must outlive this object.
  StalledRuns(SiteName self, const FilesLinks& links, const ClosedPorts& closed, const Origin& origin, Host& host,
              Placer& placer)
      : self_(std::move(self)), links_(links), closed_(closed), origin_(origin), host_(host), placer_(placer) {}

  void tick(Now now, Effects& out);
  // Runs are watched only while a link is in doubt.
  std::optional<Instant> deadline() const;

 private:
  struct Mark {
    std::uint64_t bytes = 0;
    Instant since;  // when the run was first seen with these bytes
  };
  using Marks = std::map<RunKey, Mark>;

  void give_guests_back(Now now, const Marks& before, Effects& out);
  void take_jobs_back(Now now, const SiteName& host, const Marks& before, Effects& out);
  Duration note(Instant now, const RunKey& run, std::uint64_t bytes, const Marks& before);

  SiteName self_;
  const FilesLinks& links_;
  const ClosedPorts& closed_;
  const Origin& origin_;
  Host& host_;
  Placer& placer_;
  Marks marks_;
  Instant next_look_{};
};

}  // namespace hansa
