// IdleRegions: regions in two tiers, without jobs, that count the bytes which each site receives.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "src/simulator/engine/fake_signatures.hpp"
#include "src/simulator/engine/federation.hpp"
#include "tests/sim/regions.hpp"

namespace hansa::sim {

// Bytes a second, in the first region.
struct IdleTraffic {
  double of_member = 0;      // received, as the mean of its members
  double on_outer_link = 0;  // in both directions
  double of_national_daemon = 0;
  std::size_t pools_seen = 0;  // of other regions, by its first member
};

class IdleRegions final : public Federation {
 public:
  // `sizes`: the members of each region. Each has a pool of cores, and a pool of one of three models.
  explicit IdleRegions(const std::vector<std::size_t>& sizes)
      : Federation({.seed = 1,
                    .signatures = [](const SiteName& site) { return std::make_unique<FakeSignatures>(site.value); },
                    .plan = [](const RunKey&) { return RunPlan{}; }}),
        first_size_(sizes.front()) {
    for (std::size_t region = 0; region < sizes.size(); ++region) {
      for (std::size_t i = 0; i < sizes[region]; ++i) add_member(region, "model-" + std::to_string(i % 3));
    }
    for (const auto& plan : centres_in_tiers(sizes.size())) {
      auto options = next_options();
      make_centre(options, plan, 0.1);
      add(std::move(options));
    }
    for (auto& each : sites()) start(*each);
  }

  IdleTraffic measure(Duration warm_up, Duration span) {
    run_until(timeline().now() + warm_up);
    is_counting_ = true;
    run_until(timeline().now() + span);
    const SiteName centre{"centre-0a"};
    const auto* seen = sites().front()->controller().capacity().find(centre);
    IdleTraffic traffic{.on_outer_link = outer_bytes_ / hansa::seconds(span),
                        .of_national_daemon = received_[SiteName{"centre-0n"}] / hansa::seconds(span),
                        .pools_seen = seen != nullptr ? seen->record.pools.size() : 0};
    for (std::size_t i = 0; i < first_size_; ++i)
      traffic.of_member += received_[sites()[i]->name()] / hansa::seconds(span) / static_cast<double>(first_size_);
    return traffic;
  }

 private:
  SimSiteOptions next_options() const {
    return {.controller = {.site = SiteName{"site-" + std::to_string(sites().size())}},
            .pools = {},
            .seed = sites().size(),
            .is_logged = false};
  }
  void add_member(std::size_t region, const std::string& model) {
    auto options = next_options();
    options.pools = {{.name = "cpu", .nodes = 20, .per_node = {.cores = 64}},
                     {.name = "gpu", .model = model, .nodes = 8, .per_node = {.accelerators = 8, .cores = 128}}};
    make_member(options, region_name(region));
    add(std::move(options));
  }
  void on_send(const SiteName& from, const Send& send) override {
    if (!is_counting_ || from == send.to) return;
    const auto bytes = static_cast<double>(encode_frame(spoken_versions.newest, {send.message}).size());
    received_[send.to] += bytes;
    if ((from.value == "centre-0a" || send.to.value == "centre-0a") && !site(from).is_member_with(site(send.to)))
      outer_bytes_ += bytes;
  }

  std::size_t first_size_;
  bool is_counting_ = false;
  std::map<SiteName, double> received_;
  double outer_bytes_ = 0;
};

}  // namespace hansa::sim
