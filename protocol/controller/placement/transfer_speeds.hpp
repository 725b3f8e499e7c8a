// TransferSpeeds: measures how fast files arrive from each peer. Placement estimates transfer times from that.
#pragma once

#include <map>
#include <vector>

#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class TransferSpeeds {
 public:
  // The arguments that are passed by reference must outlive this object.
  TransferSpeeds(SiteName self, const Host& host, const Origin& origin)
      : self_(std::move(self)), host_(host), origin_(origin) {}

  // Starts or cancels a measurement for each command that fetches or drops files.
  void follow(Now now, const std::vector<StagingCommand>& commands);
  // Pass each event here before Host and Origin handle it.
  void hear(Now now, const StagingEvent& event);

  // Returns 0 until a transfer from this peer has been measured.
  double bytes_per_second(const SiteName& peer) const;

 private:
  void measured(const SiteName& peer, std::uint64_t bytes, Duration elapsed);

  SiteName self_;
  const Host& host_;
  const Origin& origin_;
  std::map<SiteName, double> speeds_;
  std::map<RunKey, Instant> fetching_;  // when each run's transfer began
};

}  // namespace hansa
