// What tests of a whole site begin with: ports that do nothing, and a controller over a journal in memory.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/system.hpp"
#include "src/base/os/boot_clock.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/scheduling/planner/easy_planner.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/support/memory_store.hpp"

namespace hansa::test {

class FirstByteIds final : public IdSource {
 public:
  std::array<std::uint8_t, 16> draw() override { return {++drawn_}; }

 private:
  std::uint8_t drawn_ = 0;
};

class IdleBackend : public Backend {
 public:
  BackendAbilities abilities() const override { return {}; }
  void perform(const BackendCommand&) override {}
  Result<std::string> folder_of(const RunKey&) override { return std::string(); }
  std::string stdout_file(const RunKey&) const override { return {}; }
  std::string stderr_file(const RunKey&) const override { return {}; }
};

class IdleTransport : public Transport {
 public:
  bool send(const SiteName&, Lane, std::string, Haste) override { return true; }
  void set_peers(std::vector<PeerAddress>) override {}
  void cut_off(const SiteName&, std::uint32_t) override {}
  TransportCounters counters() const override { return {}; }
};

struct SiteKit {
  const SiteName site{"taihu"};
  std::vector<Pool> pools;
  BootClock clock;
  FirstByteIds ids;
  sim::FakeSignatures signatures{site.value};
  MemoryDisk disk;
  std::unique_ptr<MemoryStore> store = std::move(MemoryStore::open(disk, StoreId{ids.draw()})).value();
  RunIndex directory{site, *store};

  // Begins a daemon's life with what is in the journal.
  void start(SiteSystem& system) {
    auto stored = std::move(store->load()).value();
    ControllerParts parts{.planner = std::make_unique<EasyPlanner>(pools),
                          .score = *find_score(default_score),
                          .signatures = &signatures,
                          .ids = &ids,
                          .daemon = DaemonId{ids.draw()},
                          .boot = clock.boot()};
    ControllerOptions options;
    options.site = site;
    system.start(std::make_unique<Controller>(options, std::move(parts), stored), std::move(stored));
  }
};

}  // namespace hansa::test
