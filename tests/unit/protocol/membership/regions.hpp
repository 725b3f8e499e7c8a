// A study of federations too large for a flat view, made of the real Membership. The daemon does not work this way.
//
// The sites stand in a grid. Each is a member of its region, and of a column that has one site of every region. To its
// region it tells its own capacity; to its column the sum over its region, as it sees that. So each knows 2√n sites and
// has an aggregate of every region, and no site speaks for others. One region alone is the flat view of the daemon.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "tests/unit/protocol/membership/federation.hpp"

namespace hansa::testing {

class Regions {
 public:
  // A sum that was told stands for so long.
  static constexpr Duration sum_interval = std::chrono::seconds(30);

  struct Totals {
    double bytes = 0;
    double messages = 0;
    double refutations = 0;
    int false_failures = 0;
  };

  Regions(int regions, int sites_each, NetworkOptions network);

  int size() const { return static_cast<int>(told_.size()); }
  Duration age() const { return regions_.front().now().time_since_epoch(); }
  // In steps of a tenth of a period.
  void run_for(Duration duration);
  // Until all have met, and nothing is left to tell.
  void settle();
  void set_loss(double share);
  void kill(int index) { region_of(index).kill(index % sites_each_); }

  // Adds a free unit at this site. Returns how many it has then.
  std::uint64_t grow(int index);
  // Whether all of its region have heard of so many units there, and all others of a sum that has them.
  bool all_know(int index, std::uint64_t units);
  // The sum over a region, as a site of another one knows it.
  std::uint64_t sum_seen(int by, int region) {
    return columns_[by % sites_each_].units_free_seen(by / sites_each_, region);
  }
  Totals totals();

 private:
  struct Told {
    std::uint64_t units = 1;  // of the site
    std::uint64_t sum = 1;
    Duration sum_at = -sum_interval;
    bool has_news = false;
  };
  struct Watched {
    int index = -1;
    std::uint64_t units = 0;
    std::vector<std::uint64_t> sum_versions;  // by column, of the first sum that has them; 0: none yet
  };
  Federation& region_of(int index) { return regions_[index / sites_each_]; }
  std::uint64_t units_seen(int by, int index);
  void tell_sum(int index);
  template <class Act>
  void for_all(Act act) {
    for (auto* side : {&regions_, &columns_}) {
      for (auto& each : *side) act(each);
    }
  }

  int sites_each_;
  std::deque<Federation> regions_;
  std::deque<Federation> columns_;
  std::vector<Told> told_;
  Watched watched_;
};

}  // namespace hansa::testing
