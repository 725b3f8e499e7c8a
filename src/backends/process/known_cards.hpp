// KnownCards: the cards that this machine had at the daemon's last start, in their order.
//
// A card, or the whole driver, may be missing at a start. The other cards must then keep their numbers, because jobs
// and pools refer to them by number.
#pragma once

#include <map>
#include <string>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

// One entry for each vendor. Only a card's number, id, bus and memory size are stored.
using KnownCards = std::map<std::string, Cards>;

KnownCards read_known_cards(const std::string& folder);
void write_known_cards(const std::string& folder, const KnownCards& known);

}  // namespace hansa
