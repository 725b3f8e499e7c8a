// The operator's rules, as the policy file says them: plain values. What they mean is in rule_policy.hpp.
//
// Shares are parts of a pool's units, 0 to 1. Names of sites, users and pools may have '*' for any run of characters; a
// user without '@' is meant at every site.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "hansa/policy.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// Minutes of the day, from 0 to 1439; `from` after `to` goes over midnight.
struct HoursOfDay {
  std::uint32_t from = 0;
  std::uint32_t to = 0;

  bool operator==(const HoursOfDay&) const = default;
};

// From this moment on, local time is so many minutes ahead of UTC.
struct OffsetChange {
  WallTime from;
  std::int32_t minutes = 0;

  bool operator==(const OffsetChange&) const = default;
};

// The first rule of which every condition holds decides. An empty condition always holds.
struct GuestRule {
  std::string name;
  bool accept = true;
  std::vector<std::string> sites;    // origins
  std::vector<std::string> regions;  // of the origin: in one of these, or below it
  std::vector<std::string> users;    // "ana", "ana@wujiang", "*@wujiang"
  std::vector<std::string> pools;
  std::optional<std::uint64_t> accelerators_max;  // of the whole job
  std::optional<std::uint64_t> nodes_max;
  std::optional<Duration> time_max;
  std::vector<HoursOfDay> hours;
  std::vector<std::uint32_t> days;     // 0 Monday … 6 Sunday
  std::optional<double> price;         // a unit's hour
  std::optional<double> price_factor;  // of the pool's
  std::optional<double> share_max;     // of a pool, for one origin that this rule takes in

  bool operator==(const GuestRule&) const = default;
};

struct PriceRule {
  std::vector<std::string> pools;
  std::vector<std::string> sites;  // origins
  std::vector<HoursOfDay> hours;
  std::vector<std::uint32_t> days;
  std::optional<std::int64_t> first_day;  // since 1970, in local time
  std::optional<std::int64_t> last_day;
  std::optional<double> price;
  std::optional<double> price_factor;  // of the pool's

  bool operator==(const PriceRule&) const = default;
};

struct LendRule {
  std::vector<std::string> pools;
  LendTerms terms;

  bool operator==(const LendRule&) const = default;
};

struct BandwidthRule {
  std::vector<std::string> sites;  // each of these has the cap; empty: all together
  std::vector<HoursOfDay> hours;
  std::vector<std::uint32_t> days;
  std::uint64_t bytes_per_second = 0;

  bool operator==(const BandwidthRule&) const = default;
};

struct WeightRule {
  ShareKind kind = ShareKind::user;
  std::string name;  // a pattern
  double weight = 1;

  bool operator==(const WeightRule&) const = default;
};

struct CreditRule {
  std::string origin;      // a pattern
  std::int64_t limit = 0;  // millionths

  bool operator==(const CreditRule&) const = default;
};

struct SendRule {
  std::string name;
  bool allow = true;
  std::vector<std::string> users;
  std::vector<std::string> names;  // of jobs
  std::vector<std::string> sites;
  std::vector<std::string> regions;
  std::optional<bool> with_files;  // jobs that bring files, or that bring none

  bool operator==(const SendRule&) const = default;
};

struct UserRule {
  std::vector<std::string> users;
  UserLimits limits;

  bool operator==(const UserRule&) const = default;
};

struct AccountRule {
  std::string guest;  // a pattern of "ana@wujiang"
  std::string account;

  bool operator==(const AccountRule&) const = default;
};

struct NetworkRule {
  std::string guest;  // a pattern of "ana@wujiang"
  GuestNetwork network = GuestNetwork::host;

  bool operator==(const NetworkRule&) const = default;
};

struct ImageRules {
  std::vector<std::string> repositories;  // patterns of "docker.io/library/python"; empty: all
  std::vector<std::string> origins;       // whose guests may bring images; empty: all
  std::optional<std::uint64_t> bytes_max;
  std::vector<std::string> registries;         // from which the daemon itself fetches; empty: none
  std::map<std::string, std::string> mirrors;  // by the registry that they stand in for

  bool operator==(const ImageRules&) const = default;
};

// Which of guests' data sets, or environments, this site takes into its cache.
struct VolumeRule {
  bool accept = true;
  std::vector<std::string> sites;  // origins
  std::optional<std::uint64_t> bytes_max;

  bool operator==(const VolumeRule&) const = default;
};

struct PolicyRules {
  bool accept_otherwise = true;
  bool send_otherwise = true;
  double kept_for_own_users = 0;
  std::map<std::string, double> kept_by_pool;  // instead, for some pools
  double share_of_one_site_max = 1;
  std::int32_t utc_offset_minutes = 0;  // of the hours and days
  std::vector<OffsetChange> time_zone;  // ascending; unless it is empty, it replaces that offset
  std::vector<GuestRule> guests;
  std::vector<SendRule> send;
  VolumeRule datasets;
  VolumeRule environments;
  ImageRules images;
  SystemRule system;
  std::map<std::string, double> prices;  // by pool
  std::map<std::string, double> own_prices;
  std::vector<PriceRule> price_rules;  // the first that holds
  std::vector<CreditRule> credit;      // the first that matches
  std::optional<std::int64_t> credit_otherwise;
  std::optional<std::int64_t> descendants_cost_max;
  std::vector<BandwidthRule> bandwidth;   // the first that holds
  std::uint64_t bandwidth_otherwise = 0;  // of all together
  std::vector<AccountRule> accounts;      // the first that matches
  std::string account_otherwise;
  std::vector<NetworkRule> networks;  // the first that matches
  std::optional<GuestNetwork> network_otherwise;
  std::vector<std::string> reachable;
  std::vector<std::string> unfiltered;              // patterns of guests; empty: none
  std::optional<std::vector<std::string>> cluster;  // likewise; nothing: all but organisations
  std::vector<std::string> reach_users;             // who may enter their jobs here; empty: nobody
  std::vector<std::string> reach_except;
  std::vector<UserRule> users;  // the first that matches
  UserLimits users_otherwise;
  std::vector<WeightRule> weights;  // the first of its kind that matches
  std::vector<LendRule> lend;       // the first for the pool whose notice the job takes
  bool through_centres = false;     // a refusal by name does not refuse the unnamed sites behind centres

  bool operator==(const PolicyRules&) const = default;
};

}  // namespace hansa
