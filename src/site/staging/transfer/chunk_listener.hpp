// Who waits for the chunks of a run is told what became of each. All is called on the loop.
#pragma once

#include <cstddef>
#include <string>

#include "hansa/types/crypto.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/result.hpp"

namespace hansa::staging {

class ChunkListener {
 public:
  virtual ~ChunkListener() = default;

  // It is in the store. `is_last`: no other chunk is awaited.
  virtual void on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) = 0;
  // The peer can't give it. The listener must give it up.
  virtual void on_lost(const RunKey& run, const ContentHash& hash, const Reason& why) = 0;
  // This site's disk did not take it. It is asked for again later, unless the listener gives it up.
  virtual void on_not_stored(const RunKey& run, const ContentHash& hash, const Error& why) = 0;
};

}  // namespace hansa::staging
