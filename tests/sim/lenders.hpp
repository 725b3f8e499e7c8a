// Lenders: sites that lend, and whose operators take pools back at any moment.
#pragma once

#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

// The credit limit is that of the policy which it replaces.
class LendingPolicy final : public Policy {
 public:
  explicit LendingPolicy(LendTerms terms, std::shared_ptr<const Policy> other = nullptr)
      : terms_(terms), other_(std::move(other)) {}
  bool lends() const override { return true; }
  std::optional<LendTerms> lending_in(const Pool&, const LoanWish& wish) const override {
    return wish.takes(terms_.loan) ? std::optional(terms_) : std::nullopt;
  }
  std::optional<std::int64_t> credit_limit(const SiteName& origin) const override {
    return other_ ? other_->credit_limit(origin) : std::nullopt;
  }

 private:
  LendTerms terms_;
  std::shared_ptr<const Policy> other_;
};

class Lenders {
 public:
  Lenders(CheckedFederation& federation, Rng rng) : federation_(federation), rng_(rng) {}

  void equip(SimSiteOptions& site) {
    for (auto& pool : site.pools) pool.nodes = std::min(pool.nodes, 2u);  // so that owners wait
    if (rng_.below(6) == 0) return;
    const LendTerms terms{.loan = {.by_time = true, .notice = some_seconds(1, 8), .least_run = some_seconds(0, 6)},
                          .yields_to = some_seconds(0, 300)};
    site.equip = [terms, before = site.equip](ControllerParts& parts) {
      before(parts);
      parts.policy = std::make_shared<LendingPolicy>(terms, parts.policy);
    };
  }

  void act_until(Instant until) {
    federation_.timeline().after(some_seconds(1, 15), [this, until] {
      if (federation_.timeline().now() >= until) return;
      auto& site = *federation_.sites()[rng_.below(federation_.sites().size())];
      if (!site.is_centre()) order(site, site.pools()[rng_.below(site.pools().size())], some_seconds(0, 10));
      act_until(until);
    });
  }

  // A wall clock that was set back makes a stored pause longer.
  void wind_up() {
    for (const auto& site : federation_.sites()) {
      for (const auto& pool : site->pools()) order(*site, pool, {});
    }
  }

 private:
  static void order(SimSite& site, const Pool& pool, Duration pause) {
    site.call({.user = "root", .is_operator = true},
              ActOnSite{.act = SiteAct::reclaim, .pool = pool.name, .pause = pause}, [](const ApiReply&) {});
  }
  Duration some_seconds(std::uint64_t least, std::uint64_t most) {
    return std::chrono::seconds(least + rng_.below(most - least + 1));
  }

  CheckedFederation& federation_;
  Rng rng_;
};

}  // namespace hansa::sim
