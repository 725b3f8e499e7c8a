// Scenes: two sites with whole controllers, one small story, and what may be done to it.
//
// The explorer of states drives Origin and Host alone and puts every choice that market, membership and planner could
// make in their place. Here those play themselves: Controllers as they ship, in the simulated federation. A story
// without trouble is one run; a twist is one thing that goes otherwise at one point of it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/owners.hpp"

namespace hansa::model {

enum class TwistKind : std::uint8_t {
  // At a moment: after so many lines of the story.
  owner,  // one more job of a site that lends
  kill,
  kill_in_write,
  power_cut,
  lose_disk,
  fill_disk,
  cut,       // for longer than it takes to be suspect
  lose_all,  // that is in transit
  cancel,
  rerun,
  drain,
  back_up,   // without a later `restore`, the site is restored from it when all is over
  restore,   // after the loss of the disk, from the last backup; without one, from that of the beginning
  snapshot,  // the machine goes back to it when all is over
  clone,     // of the machine; it starts beside its original once no other twist is under way
  // Of a message: the so-manieth of the story.
  lose,
  repeat,
  delay,
};
inline constexpr std::size_t twist_kinds = 18;

constexpr std::string_view to_word(TwistKind kind) {
  constexpr std::string_view words[] = {"owner",   "kill",     "kill-in-write", "power-cut", "lose-disk", "fill-disk",
                                        "cut",     "lose-all", "cancel",        "rerun",     "drain",     "back-up",
                                        "restore", "snapshot", "clone",         "lose",      "repeat",    "delay"};
  static_assert(std::size(words) == twist_kinds);
  return words[static_cast<std::size_t>(kind)];
}
constexpr bool is_of_message(TwistKind kind) {
  return kind >= TwistKind::lose;
}

struct Twist {
  TwistKind kind = TwistKind::kill;
  std::uint8_t site = 0;  // which one, where that matters
  std::uint32_t at = 0;

  bool operator==(const Twist&) const = default;
};

// "kill:1:17"
std::string to_text(const Twist& twist);
std::optional<Twist> twist_from(std::string_view text);

struct Scene {
  std::string name;
  std::string about;
  std::vector<std::uint32_t> cores;         // of a node, by site
  std::vector<Submission> story;            // all at the first site
  std::vector<Duration> run_times;          // by job; else 5 s
  std::vector<sim::Finances> finances;      // by site; empty: nothing has a price
  std::optional<Submission> after_restore;  // as soon as the first site is back
  bool rents = false;                       // the first site, from the second
  bool has_slurm = false;                   // at both sites: runs outlive a restore
  std::optional<Submission> owners_job;     // of the second site, which lends; it comes within the least run
  bool has_centres = false;                 // the sites are in two regions, and sites 2 and 3 are their centres
};

const std::vector<Scene>& all_scenes();

}  // namespace hansa::model
