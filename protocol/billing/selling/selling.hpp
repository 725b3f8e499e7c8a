// Selling: a platform's prices, the sales that no reservation holds, and what organisations owe for storage.
//
// A sale is a second set of terms for a run, made from the host's in the award's commit. It leaves this site only
// sealed.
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
  // One that has returned after a restore, or that of a rental.
  void put(const Sale& sale, Effects& out);
  // The run has its charge. A rental's sale stays.
  void drop(const RunKey& run, Effects& out);

  const SellingPrices& prices() const { return prices_; }
  bool was_ever_set() const { return prices_.changed.known(); }
  // Whether the prices have changed since the last call.
  bool take_changed() { return std::exchange(changed_, false); }
  bool has_prices_for(const std::string& user) const;

  // None where the host's terms hold.
  Shared<Terms> terms_for(const std::string& organisation, const Terms& offered) const;
  std::optional<Reason> why_not_sold(const std::string& organisation, const Terms& offered) const;
  // The first start with which a run reaches an hour above its listed price. Nothing where a loss is allowed.
  std::optional<Instant> loss_from(Now now, const Terms& offered, const Terms& sold) const;
  const Sale* find(const RunKey& run) const;
  // Of an earlier award. Today's prices stand in for a sale that reached no holder.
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
