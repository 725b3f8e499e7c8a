// What all parts of billing may look up about their site and its peers.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "hansa/policy.hpp"
#include "hansa/ports/charge_reader.hpp"
#include "hansa/ports/signatures.hpp"
#include "protocol/billing/records/options.hpp"
#include "protocol/effects.hpp"

namespace hansa::billing {

// The defaults describe a site without peers.
struct Peers {
  // Zero for a site that is not known.
  std::function<IdentityKey(const SiteName&)> identity_of = [](const SiteName&) { return IdentityKey{}; };
  std::function<StoreId(const SiteName&)> store_of = [](const SiteName&) { return StoreId{}; };
  // Null until the site was heard of.
  std::function<const SiteRecord*(const SiteName&)> record_of = [](const SiteName&) { return nullptr; };
  std::function<bool(const SiteName&)> is_connected = [](const SiteName&) { return false; };
  // The centres of other federations, which keep lists with a centre, and nothing else.
  std::function<std::vector<SiteName>()> outer = [] { return std::vector<SiteName>(); };
  // All other peers; nothing until the configuration has been read.
  std::function<std::optional<std::vector<SiteName>>()> all = [] { return std::vector<SiteName>(); };
  std::function<std::vector<SiteName>()> holders = [] { return std::vector<SiteName>(); };
};

// The runs that a centre has passed on. Towards their origins they count like a host's own.
class PassedRuns {
 public:
  virtual ~PassedRuns() = default;
  virtual bool may_be_charged(const SiteName& origin, const RunKey& run) const = 0;
  // As in Metering; nothing while the centre does not know all its runs.
  virtual std::optional<std::vector<OpenRun>> open_of_former_stores(const SiteName& origin,
                                                                    const StoreId& current) const = 0;
  virtual Amount most_of_open_runs(const SiteName& origin) const = 0;
};

struct Context {
  SiteName self;
  StoreId store;
  BillingOptions options;
  const Signatures& crypto;
  const ChargeLookup* journal = nullptr;  // null: charges stay in memory
  std::shared_ptr<const Policy> policy;   // may be null
  Peers peers;
  std::function<std::uint64_t(Effects&)> take_job_number{};
  const PassedRuns* passed = nullptr;  // null unless this site is a centre

  // All peers with which this site may keep lists of charges.
  std::vector<SiteName> trading_peers() const {
    auto all = peers.all().value_or(std::vector<SiteName>());
    for (auto& centre : peers.outer()) all.push_back(std::move(centre));
    return all;
  }
  Month month_at(WallTime time) const { return month_of(time, options.utc_offset_minutes); }
  const std::string& or_own(const std::string& currency) const {
    return currency.empty() ? options.currency : currency;
  }
  bool keeps_charges(const SiteName& site) const { return announces(site, charges_label); }
  bool announces(const SiteName& site, std::string_view label) const {
    const auto* record = peers.record_of(site);
    return record != nullptr && labels_meet(record->labels, {std::string(label)});
  }
};

}  // namespace hansa::billing
