// Summary: the sites on one side of a centre as the other side sees them, with one pool for each region and kind of
// node.
//
// A summed pool promises the most that any of its sites offers, so that no job is kept from a host that could run it.
// Only a bid says whether that host exists.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/capacity/digest_publisher.hpp"
#include "protocol/centre/neighbours.hpp"

namespace hansa {

// The name of the summed pool that holds this pool of a neighbour.
std::string summed_name(const SiteRecord& site, const Pool& pool);
std::string region_of(const SiteRecord& site, const Pool& pool);

class Summary {
 public:
  // What has to be published.
  struct News {
    bool record = false;
    bool digest = false;
  };

  // `neighbours` must outlive this object.
  Summary(const Neighbours& neighbours, CentreSide side, double margin, const PublisherOptions& options)
      : neighbours_(neighbours), side_(side), margin_(margin), options_(options), publisher_({}, options) {}

  void records_changed() { are_labels_old_ = true; }
  DigestPublisher& publisher() { return publisher_; }
  // Adds the sites up again if that is due.
  News review(Instant now, bool is_closed);
  Instant deadline() const { return publisher_.deadline(); }

  // Turns the centre's own record into the one that the other side gets.
  void describe(SiteRecord& record) const;
  const std::vector<PoolDigest>& digests() const { return digests_; }

 private:
  struct Sum {
    Pool pool;
    PoolDigest digest;
    bool is_reached = false;
  };

  std::map<std::string, Sum> add_up(Instant now);
  Sum part_of(Instant now, const CapacityView::Site& site, std::size_t pool_index);
  Duration steady_round_trip(const SiteName& site);
  bool collect_labels();

  const Neighbours& neighbours_;
  CentreSide side_;
  double margin_;
  PublisherOptions options_;
  DigestPublisher publisher_;
  std::vector<Pool> pools_;
  std::vector<PoolDigest> digests_;
  std::vector<std::string> labels_;
  std::vector<std::string> datasets_;
  bool are_labels_old_ = true;
  bool is_published_ = false;
  std::map<SiteName, Duration> round_trips_;
  Instant round_trips_wait_until_{};
};

}  // namespace hansa
