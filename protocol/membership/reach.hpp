// How this site reaches another. Jobs, files, copies and bills need a link of our own; gossip also passes others.
#pragma once

#include <cstdint>

namespace hansa {

enum class Reach : std::uint8_t {
  own_link,        // there is a connection to it
  through_others,  // there is none, but the member lives as far as gossip tells
  none,            // it is unknown, has failed or has left, or this site hears nobody
};

}  // namespace hansa
