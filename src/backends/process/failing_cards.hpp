// FailingCards: the cards of this machine that are out of the offer because jobs kept failing on them.
//
// It decides which card leaves, which card the probe tries, and which card returns. The caller passes the time and
// runs the probe. A file keeps the cards that are out, so that a restart does not put them back.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/backends/shared/cards/card_streaks.hpp"
#include "src/node/accelerators/card_probe.hpp"

namespace hansa {

class FailingCards {
 public:
  // A card's neighbours are the other cards of its vendor, so the vendor's name stands for the node in CardStreaks.
  struct Key {
    std::string vendor;
    std::string id;

    auto operator<=>(const Key&) const = default;
  };
  static constexpr std::chrono::milliseconds probe_pause = std::chrono::seconds(30);
  // A card that the probe can't test returns after this time, because nothing else would bring it back.
  static constexpr std::chrono::milliseconds untested_pause = std::chrono::hours(1);

  FailingCards(std::string folder, WallTime now);

  void ended(const RunOnCards& run, WallTime now);
  void worked(const Key& card, WallTime started, WallTime now);
  bool is_out(const Key& card) const { return out_.contains(card); }

  // Whether to test the card now. A withdrawn card is tested every probe_pause. A suspect is tested once after each
  // failed job. A suspect is a card on which jobs keep failing while no other card has had a job to compare with.
  bool wants_probe(const Key& card, WallTime now) const;
  // Records a probe's verdict. True if a suspect failed: then probe a neighbour, and call worked() if that passes.
  bool probed(const Key& card, ProbeVerdict verdict, WallTime now);
  // Writes the file if it is out of date. Call this regularly, because a full disk may have refused the last write.
  void save();

 private:
  struct Out {
    WallTime since;
    WallTime probed;
  };

  void withdraw_blamed(WallTime now);

  const std::string folder_;
  CardStreaks streaks_;
  std::map<Key, Out> out_;
  std::set<Key> suspects_;
  bool is_saved_ = true;
};

}  // namespace hansa
