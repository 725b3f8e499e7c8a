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

RunCards run_cards_in(const Pool& pool, const BackendSettings& settings);

// An operator's `cuda` label overrides the NVIDIA pools' CUDA version. Without one, `labels` gets their lowest version.
void announce_cuda(const BackendSettings& settings, std::vector<Pool>& pools, std::vector<std::string>& labels);

// Lowers the pool's memory and CUDA version to the card's, so that it shows its weakest card. 0 means unknown.
void add_card(const CardFacts& card, CardFacts& pool);

}  // namespace hansa
