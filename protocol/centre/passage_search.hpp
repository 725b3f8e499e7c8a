// PassageSearch: how a centre with a new store gets its passages back.
//
// Problem: a centre that has lost its disk would deny runs that are alive, and their jobs would run twice. Idea: each
// award carries its passage, sealed for the centre. A centre with a new store asks every neighbour for these, and
// denies no run until all have answered. A new centre can't know that it is new, so it asks too.
//
// A neighbour may be a centre that is asking itself, and centres may wait for each other in a circle. So an answer says
// how many links deep it is complete. Each round of questions adds a link, until no run can be farther away.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/centre/neighbours.hpp"
#include "protocol/centre/transit.hpp"

namespace hansa {

// The depth of a complete answer.
inline constexpr std::uint32_t all_links = centres_in_a_row_max + 1;

// A host's answer, and a centre's. Each has one page of the runs that `centre` has passed on to this site.
PassagesTold tell_passages(const Host& host, const SiteName& centre, const AskPassages& ask);
PassagesTold tell_passages(const Transit& transit, const SiteName& centre, const AskPassages& ask, std::uint32_t links);

class PassageSearch {
 public:
  // `list_settles_in`: how long the list of members must be unchanged before it counts as whole.
  // The arguments that are passed by reference must outlive this object.
  PassageSearch(const StoreId& store, const Neighbours& neighbours, const Signatures& signatures,
                Duration list_settles_in)
      : store_(store), neighbours_(neighbours), signatures_(signatures), list_settles_in_(list_settles_in) {}
  void restore(const std::map<std::string, std::string>& documents);

  void greeted(const SiteName& site);
  // Stops waiting for a site that an operator has declared dead.
  void excuse(const SiteName& site, Effects& out);
  // Returns the passages in the answer that this centre has sealed for that host.
  std::vector<Passage> step(Now now, const SiteName& from, const PassagesTold& told, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return is_complete_ ? std::nullopt : std::optional(next_); }

  // How many links deep the centre knows the runs that `origin` has given it, counted from that origin.
  std::uint32_t links_known_for(const SiteName& origin) const;
  // Whether a run without a passage is known not to be at any site of this side.
  bool has_heard_all(CentreSide hosts) const { return links_known(hosts) >= all_links; }
  std::vector<SiteName> awaited() const;

 private:
  struct Answer {
    std::uint32_t links = 0;           // of its last whole answer
    RunKey after{};                    // where its next page begins
    std::uint32_t links_of_pages = 0;  // the least of its pages so far
    std::uint32_t tries = 0;
    Instant ask_again{};
  };

  std::uint32_t links_of(const SiteName& site) const;
  std::uint32_t links_known(CentreSide hosts) const;
  void ask(Now now, const SiteName& site, Effects& out);

  StoreId store_;
  const Neighbours& neighbours_;
  const Signatures& signatures_;
  Duration list_settles_in_;
  bool is_complete_ = false;
  bool knows_its_peers_ = false;
  std::map<SiteName, Answer> answers_;
  Instant next_{};
};

}  // namespace hansa
