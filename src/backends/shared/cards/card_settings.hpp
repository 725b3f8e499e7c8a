// What an operator says of the site's accelerators, and what follows from that for runs and for other sites.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/backends/shared/backend_key.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_cards.hpp"

namespace hansa {

struct CardSettings {
  bool skips_busy = false;

  bool operator==(const CardSettings&) const = default;
};

std::vector<BackendKey> card_keys();

// For a run with accelerators of this pool.
RunCards run_cards_in(const Pool& pool, const BackendSettings& settings);

// The operator's label `cuda` replaces the version of NVIDIA's pools. Without it, `labels` gets their lowest version.
void announce_cuda(const BackendSettings& settings, std::vector<Pool>& pools, std::vector<std::string>& labels);

// Lowers each known fact of `pool` to that of one of its cards.
void add_card(const CardFacts& card, CardFacts& pool);

}  // namespace hansa
