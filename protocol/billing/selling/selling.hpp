// Selling: a platform's prices, the sales that no reservation holds, and what organisations owe for storage.
//
// A sale is a run's terms at the organisation's prices, made from the host's terms when the run is awarded. Peers get
// it only as an encrypted backup.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class Selling {
 public:
  void restore(const Documents& documents);

  // --- All are idempotent, and the later version wins.
  void put(const SellingPrices& prices, Effects& out);
  void put(const StorageAccount& account, Effects& out);
  // Stores a sale that has returned after a restore, or the sale of a rental.
  void put(const Sale& sale, Effects& out);
  // Forgets a run's sale once the run has its charge. A rental's sale stays.
  void drop(const RunKey& run, Effects& out);

  const SellingPrices& prices() const { return prices_; }
  bool was_ever_set() const { return prices_.changed.known(); }
  // Whether the prices have changed since the last call.
  bool take_changed() { return std::exchange(changed_, false); }
  bool has_prices_for(const std::string& user) const;

  // The terms at the organisation's prices; unset if the host's terms apply.
  Shared<Terms> terms_for(const std::string& organisation, const Terms& offered) const;
  std::optional<Reason> why_not_sold(const std::string& organisation, const Terms& offered) const;
  // The earliest start at which a run reaches an hour that costs more than its list price. Nothing if `allows_loss`.
  std::optional<Instant> loss_from(Now now, const Terms& offered, const Terms& sold) const;
  const Sale* find(const RunKey& run) const;
  // The selling terms of an earlier award. If its sale was lost before it reached a holder, today's prices apply.
  Shared<Terms> recall(const RunKey& run, const Agreement& agreement) const;

  StorageAccount account_of(const std::string& organisation) const;
  StorageView storage_of(const std::string& organisation) const;

 private:
  SellingPrices prices_;
  std::map<RunKey, Sale> sales_;
  std::map<std::string, StorageAccount> accounts_;
  bool changed_ = false;
};

// All days of a rental are one sale.
RunKey key_of_sale(RunKey run);

}  // namespace hansa::billing
