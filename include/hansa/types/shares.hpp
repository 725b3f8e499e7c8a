// Fair shares: what an origin tells hosts of a job's owner, what a site keeps, and what it shows.
//
// Usage is in core-seconds, and halves in a week. Contract: docs/operators/shares.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

inline constexpr Duration usage_half_life = std::chrono::days(7);
inline constexpr double weight_min = 0.001;
inline constexpr double weight_max = 1'000'000;

// Names the owner of runs for fair shares: a user, within a budget and an origin. 0: nobody.
using ShareId = std::uint32_t;

enum class ShareKind : std::uint8_t { site, budget, user };

struct ShareFigures {
  double weight = 1;
  double usage = 0;
  double spread = 0;  // the relative standard error of `usage`, from how much its runs differ; 0 to 1

  HANSA_FIELDS(weight, usage, spread)
  bool operator==(const ShareFigures&) const = default;
};

// The weight and usage of a job's user and budget, as its origin reports them. A host orders that origin's runs by it.
struct ShareClaim {
  ShareFigures user;
  std::string budget;  // empty: the job has none
  ShareFigures of_budget;

  HANSA_FIELDS(user, appended_group, budget, of_budget)
  bool operator==(const ShareClaim&) const = default;
};

// Sums of usage that decay, so that older runs count less.
struct UsageSums {
  double usage = 0;
  double runs = 0;  // the number of ended runs; the next two sum their core-seconds, and the squares of those
  double sizes = 0;
  double squares = 0;

  HANSA_FIELDS(usage, runs, sizes, squares)
  bool operator==(const UsageSums&) const = default;
};

// Names a fair-share account. Without a budget and a user it names the origin as a whole.
struct ShareName {
  SiteName origin;
  std::string budget;
  std::string user;

  HANSA_FIELDS(origin, budget, user)
  auto operator<=>(const ShareName&) const = default;
};

struct KeptShare {
  ShareName name;
  UsageSums here;
  UsageSums everywhere;
  double weight = 1;

  HANSA_FIELDS(name, here, everywhere, weight)
  bool operator==(const KeptShare&) const = default;
};

struct KeptShares {
  std::vector<KeptShare> shares;
  WallTime as_of;

  HANSA_FIELDS(shares, as_of)
  bool operator==(const KeptShares&) const = default;
};

// An account, relative to those that it competes with. An origin competes with other origins and with this site's
// budgets and users. A budget or a user competes within its origin or budget.
struct ShareView {
  ShareName name;
  double weight = 1;
  double usage = 0;  // for a budget or a user: the usage at all sites
  double usage_here = 0;
  double part_by_weight = 0;
  double part_of_usage = 0;
  double factor = 1;  // 2 ^ −(part of usage ÷ part by weight), as in Slurm: 0.5 is exactly its share
};

struct GetShares {};
struct ShareList {
  SiteName site;
  bool enabled = false;
  std::vector<ShareView> shares;
};

}  // namespace hansa
