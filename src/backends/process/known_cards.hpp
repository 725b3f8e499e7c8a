// KnownCards: the cards that this machine had at the daemon's last start, in their order.
//
// A card may be absent at a start, or the whole driver. The others must then keep their numbers, because jobs and pools
// have them by those.
#pragma once

#include <map>
#include <string>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

// By a key for each vendor. The cards have only their number, id, bus and size.
using KnownCards = std::map<std::string, Cards>;

KnownCards read_known_cards(const std::string& folder);
void write_known_cards(const std::string& folder, const KnownCards& known);

}  // namespace hansa
