// Files: inputs, images, data sets and outputs on their way between simulated sites.
//
// The transfers from one site to another share that link equally. Inputs travel for each run. A host keeps images and
// data sets by their origin and name, and evicts the least recently used ones.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>

#include "hansa/ports/staging.hpp"
#include "src/simulator/engine/timeline.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

// The simulated network link from one site to another, in one direction.
class Link {
 public:
  using Done = std::function<void(double bytes_per_second)>;

  Link(sim::Timeline& timeline, double bytes_per_second) : timeline_(timeline), bytes_per_second_(bytes_per_second) {}

  // Returns a key for cancel().
  double send(double bytes, Done done);
  // Stops the transfer, and returns how many of its bytes had not been sent.
  double cancel(double key);

 private:
  void advance();
  void arm();

  sim::Timeline& timeline_;
  double bytes_per_second_;
  double sent_each_ = 0;  // the bytes that a transfer would have sent by now if it had run since the start
  Instant counted_at_;
  std::map<double, std::function<void()>> transfers_;  // keyed by the value of sent_each_ at which each ends
  std::uint64_t version_ = 0;
};

class Cache final : public VolumeEstimator {
 public:
  struct Entry {
    std::uint64_t bytes = 0;
    Instant used;
    bool is_whole = false;
    std::vector<std::function<void()>> waiting;
  };

  explicit Cache(const VolumesConfig& config) : config_(config) {}

  Result<VolumeEstimate> estimate(const SiteName& origin, const std::vector<Volume>& volumes) const override;
  // Returns the volume's entry, and true if the entry is new, so that the caller must fetch the volume.
  std::pair<Entry&, bool> use(const SiteName& origin, const Volume& volume, Instant now);
  void measured(const SiteName& origin, double bytes_per_second);

 private:
  using Key = std::tuple<SiteName, VolumeKind, std::string>;
  Key key_of(const SiteName& origin, const Volume& volume) const;
  void make_room(std::uint64_t bytes);

  VolumesConfig config_;
  std::map<Key, Entry> entries_;
  std::uint64_t bytes_ = 0;
  std::map<SiteName, double> speeds_;
};

// Simulates the file transfers of all sites. A site is given by its index in Trace::sites.
class Files {
 public:
  using Tell = std::function<void(std::size_t site, StagingEvent event)>;

  Files(const Trace& trace, sim::Timeline& timeline, Tell tell);

  const Cache& cache(std::size_t site) const { return caches_[site]; }
  // Returns how many bytes must be transferred; volumes that the host has cached count for nothing.
  std::uint64_t fetch(std::size_t host, std::size_t origin, const FetchInputs& command, std::uint64_t input_bytes);
  // Cancels the transfer of the run's inputs. Transfers of its volumes continue.
  void drop(std::size_t host, const RunKey& run);
  void collect(std::size_t host, const CollectOutputs& command, std::uint64_t output_bytes);
  void pull(std::size_t origin, std::size_t host, const RunKey& run, std::uint64_t output_bytes);
  void bring(std::size_t origin, std::size_t host, const BringCheckpoint& command, std::uint64_t input_bytes);

  bool is_busy() const { return transfers_ > 0; }
  const std::vector<double>& bytes_received() const { return received_; }

 private:
  struct Fetch {
    std::size_t origin = 0;
    std::size_t parts_missing = 0;
    std::optional<double> inputs;  // the Link's key for the transfer of the inputs
  };
  using Place = std::pair<std::size_t, RunKey>;

  Link& link(std::size_t from, std::size_t to);
  double send(std::size_t from, std::size_t to, std::uint64_t bytes, Link::Done done);
  // `name` is what the host calls the origin.
  std::uint64_t fetch_volume(std::size_t host, std::size_t origin, const SiteName& name, const Volume& volume,
                             std::function<void()> arrived);

  const Trace& trace_;
  sim::Timeline& timeline_;
  Tell tell_;
  std::deque<Cache> caches_;
  std::map<std::pair<std::size_t, std::size_t>, Link> links_;
  std::map<Place, std::shared_ptr<Fetch>> fetches_;
  std::vector<double> received_;
  std::size_t transfers_ = 0;
};

}  // namespace hansa::replay
