// VolumeStager: brings the volumes of runs into the cache, each once however many runs wait for it.
//
// Threading: any thread. Callbacks come from any thread, and never under the stager's lock.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "src/base/os/fair_workers.hpp"
#include "src/site/staging/volumes/volume_fill.hpp"

namespace hansa::staging {

// Set in the request numbers of VolumeGet only, to tell answers about volumes from those about bundles.
inline constexpr std::uint64_t volume_request_bit = 1ull << 62;

class VolumeStager {
 public:
  struct Order {
    RunKey run;  // empty: the origin offered the volume
    SiteName origin;
    ShareHolder holder;           // whose share of the workers it takes
    std::vector<Volume> volumes;  // the volumes that are not staged yet
    std::function<void(std::uint64_t bytes)> on_progress;
    std::function<void(const Status&)> on_end;
    std::string organisation{};  // whose share of the cache it takes; empty: none
    std::string user{};
    std::string owner{};  // as in JobRoute
    std::uint64_t bytes_done = 0;
  };

  VolumeStager(const VolumeOptions& options, VolumeStore& store, VolumeCache& cache, BulkSender& sender);
  ~VolumeStager() { stop(); }

  void stage(Order order);
  // Ends the run's order with an error. A transfer that no other order waits for is stopped.
  void give_up(const RunKey& run);
  // Null if no request with that number is open at that site.
  std::shared_ptr<VolumeDownload> download_for(const SiteName& from, std::uint64_t request);
  void on_link(const SiteName& peer, bool up);
  void stop();

 private:
  struct Transfer {
    SiteName origin;
    Volume volume;
    RunKey run;  // the run in whose name the chunks are requested
    std::shared_ptr<VolumeDownload> download;
    std::string organisation;
    std::string user;
    std::string owner;
    std::list<Order> waiting{};
  };
  void join_transfer(Order order);
  void carry_out(std::uint64_t number, Transfer& transfer);
  void report(const Transfer& transfer, std::uint64_t bytes);

  const VolumeOptions& options_;
  VolumeStore& store_;
  VolumeCache& cache_;
  BulkSender& sender_;
  std::mutex mutex_;
  std::map<std::uint64_t, Transfer> transfers_;  // by the number of their requests
  std::uint64_t last_number_ = volume_request_bit;
  bool is_stopping_ = false;
  FairWorkers guests_{SharedResource::guest_volumes};
  FairWorkers own_{SharedResource::own_volumes};  // separate, since an absent origin blocks threads of guests_
};

}  // namespace hansa::staging
