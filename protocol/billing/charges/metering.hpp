// Metering: writes the one charge of each run that started here, in the commit that ends the run.
#pragma once

#include <map>
#include <vector>

#include "protocol/billing/charges/booking.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa::billing {

class Metering {
 public:
  // The arguments that are passed by reference must outlive this object.
  Metering(const Context& site, const Host& host, const ChargeLists& lists, Reservations& reservations,
           Booking& booking)
      : site_(site), host_(host), lists_(lists), reservations_(reservations), booking_(booking) {}
  // Call it after Host is restored.
  void restore(const Documents& documents, Effects& out);

  void follow(Now now, const RunKey& key, const std::vector<Pool>& pools, Effects& out);
  void checkpoint_made(Now now, const RunKey& key, Effects& out);

  // Whether the run is still to be charged. Guests count from their award, and this site's runs from their start.
  bool is_open(const RunKey& key) const { return open_.contains(key); }
  // The most that each origin's open runs can cost.
  const std::map<SiteName, Amount>& live() const { return live_; }
  // The open runs whose signed award is from a store of this origin other than `current`.
  std::vector<OpenRun> open_of_former_stores(const SiteName& origin, const StoreId& current) const;

 private:
  void open(const RunRecord& run, Effects& out);
  void close(Now now, const RunRecord& run, const std::vector<Pool>& pools, Effects& out);
  void charge(Now now, const RunRecord& run, const RunMarks& marks, const std::vector<Pool>& pools, Effects& out);
  static void save(const RunRecord& run, const RunMarks& marks, Effects& out);

  const Context& site_;
  const Host& host_;
  const ChargeLists& lists_;
  Reservations& reservations_;
  Booking& booking_;
  std::map<RunKey, RunMarks> open_;
  std::map<SiteName, Amount> live_;
};

}  // namespace hansa::billing
