// The operator's policy: what guests this site takes in and on which terms, where its own users' jobs may go, and how
// much each of them may have here. The last word is always the operator's own.
//
// Pure: same question, same answer. The Controller asks it, bin/ hands it in, SIGHUP exchanges it for another; one
// object never changes, so that any thread may ask it. The base class is the policy of a site that has none: it takes
// everybody, at the pools' own prices.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/guest_network.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/shares.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

inline constexpr std::size_t policy_bytes_max = 1U << 20U;
inline constexpr std::size_t policy_file_bytes_max = 2 * policy_bytes_max + 2;  // an editor may save it as UTF-16

// A guest's job that asks for units of one pool. If its request has a route, `origin` is the centre that passed it on.
struct GuestAsk {
  const SiteName& origin;
  const std::string& region;  // the real origin's, as its signed record has it
  const JobRequest& request;
  const Pool& pool;
  std::uint64_t units = 0;  // of this pool, that the job takes
  WallTime at;
  // Units of the pool that guests run on, wait for or were offered, before this one.
  std::uint64_t units_of_guests = 0;
  std::uint64_t units_of_origin = 0;
  Duration starts_in{0};             // prices by hour are averaged from this start to the time limit
  std::optional<Duration> length{};  // in place of the time limit
};

struct GuestRuling {
  bool accepted = true;
  std::string rule;  // which decided; empty: none had to
  Reason why;
  double price_per_unit_hour = 0;
};

// A job of this site's own user that may leave for another.
struct SendAsk {
  const JobRequest& request;
  const SiteName& site;
  const std::string& region;
  bool is_behind_centre = false;  // `site` is a centre, and the job would run at an unnamed site in `region`
};

struct SendRuling {
  bool allowed = true;
  std::string rule;
  Reason why;
};

// How much one user of this site may have at once; nothing: as much as they like.
struct UserLimits {
  std::optional<std::uint64_t> jobs;          // that are not final, each task of an array one
  std::optional<std::uint64_t> accelerators;  // of all those jobs together
  std::optional<std::uint64_t> submissions_per_minute;

  bool any() const { return jobs || accelerators || submissions_per_minute; }
  bool operator==(const UserLimits&) const = default;
};

// What leaves with this site's published system, and for which sites.
struct SystemRule {
  std::vector<std::string> sites;      // patterns; empty: all
  std::vector<std::string> kept;       // absolute paths
  std::vector<std::string> regions{};  // whose sites may have it through a centre; empty: all, unless `sites` names any

  bool operator==(const SystemRule&) const = default;
};

class Policy {
 public:
  virtual ~Policy() = default;

  virtual GuestRuling on_guest(const GuestAsk& ask) const {
    return {.price_per_unit_hour = ask.pool.price_per_unit_hour};
  }
  virtual SendRuling on_send(const SendAsk&) const { return {}; }
  virtual SystemRule system_rule() const { return {}; }
  // Whether the site deals with unnamed sites behind centres although it bans or refuses other sites by name.
  virtual bool opts_into_centres() const { return false; }
  // Why this site does not run a job of its own user in the job's image. on_guest() covers the images of guests.
  virtual std::optional<Reason> against_own_image(const JobRequest&) const { return std::nullopt; }
  virtual UserLimits limits_of(std::string_view) const { return {}; }
  // For fair shares: of an origin at this host, or of one of this site's budgets and users.
  virtual double weight_of(ShareKind, std::string_view) const { return 1; }
  // The local account that a guest's run belongs to; empty: that of all other jobs.
  virtual std::string account_of(const SiteName&, std::string_view) const { return {}; }
  // Nothing: the backend's usual one.
  virtual std::optional<GuestNetwork> network_of(const SiteName&, std::string_view) const { return std::nullopt; }
  virtual GuestRights rights_of(const SiteName&, std::string_view user) const {
    return {.may_use_cluster = !is_platform_user(user)};
  }
  // Whether an organisation may leave the sandbox under an account that others have too.
  virtual bool lets_organisations_share_account() const { return false; }
  // Whether this user may open streams into their jobs here.
  virtual bool may_reach(const SiteName&, std::string_view) const { return false; }
  // It has no other rule, so guests need not be counted, judged and audited one by one.
  virtual bool rules_only_reach() const { return false; }
  // What a unit of this pool costs per hour when no rule says otherwise.
  virtual double price_of(const Pool& pool) const { return pool.price_per_unit_hour; }
  // Whether the operator has given the pool a price, which may be 0.
  virtual bool has_price(const Pool& pool) const { return pool.price_per_unit_hour > 0 || pool.is_free; }
  // Whether the rules have a list price above 0, also for a pool that the site no longer has.
  virtual bool names_prices() const { return false; }
  // What a platform's organisations pay here for a unit and hour, averaged over a run's start and length.
  virtual double public_price(const Pool& pool, WallTime, Duration) const { return price_of(pool); }
  // The same for this site's other users.
  virtual double own_price(const Pool& pool, WallTime, Duration) const { return price_of(pool); }
  // The terms on which a job with this wish borrows units of a pool. Its prices from on_guest() include their factor.
  virtual std::optional<LendTerms> lending_in(const Pool&, const LoanWish&) const { return std::nullopt; }
  virtual bool lends() const { return false; }
  // The moments between these two at which a price may change, ascending.
  virtual std::vector<WallTime> price_changes(WallTime, WallTime) const { return {}; }
  // Bytes a second, each way, for files and streams of one peer; for an empty name, of all together. 0: no cap.
  virtual std::uint64_t bandwidth_max(const SiteName&, WallTime) const { return 0; }
  // The most that an origin may owe this site, in millionths of this site's currency; nothing: no limit.
  virtual std::optional<std::int64_t> credit_limit(const SiteName&) const { return std::nullopt; }
  // The most that all jobs submitted inside one job may cost together, likewise.
  virtual std::optional<std::int64_t> descendants_cost_max() const { return std::nullopt; }
};

}  // namespace hansa
