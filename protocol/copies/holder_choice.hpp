// HolderChoice: which members hold this site's copies now.
//
// These are the best members that have a link and acknowledge what they are sent. A change of holders sends everything
// to the new one, so a holder keeps its place through a redial or a restart.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

class HolderChoice {
 public:
  // A holder is replaced when it has had no link, or has acknowledged nothing, for this long. A change must be at a
  // peer within a minute, even if the first replacement is silent too.
  static constexpr Duration link_patience = std::chrono::seconds(15);
  static constexpr Duration answer_patience = std::chrono::seconds(20);
  // After a start, the first choice waits this long for missing links. Otherwise the fastest members would get copies.
  static constexpr Duration dial_patience = std::chrono::seconds(2);

  struct Candidate {
    SiteName site;
    bool is_linked = false;
    std::optional<Instant> unanswered_since{};  // it has acknowledged nothing of what it was sent since then
  };

  explicit HolderChoice(std::size_t wanted) : wanted_(wanted) {}

  // `ranked` has the members that were heard of, best first. `peers` counts the others too.
  void review(Instant now, const std::vector<Candidate>& ranked, std::size_t peers);

  // A silent member is among them only if no other can take its place.
  const std::vector<SiteName>& holders() const { return holders_; }
  // The holders that are not silent.
  const std::vector<SiteName>& answering() const { return answering_; }

 private:
  bool has_begun(Instant now, const std::vector<Candidate>& ranked, std::size_t peers);

  std::size_t wanted_;
  std::optional<Instant> begins_at_;
  std::vector<SiteName> holders_;
  std::vector<SiteName> answering_;
  std::map<SiteName, Instant> unlinked_since_;  // of holders
};

}  // namespace hansa
