// ChunkListener: learns what became of each chunk that a run waits for. All calls come on the staging event loop.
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

  // The chunk is now in the store. `is_last` is true if the run waits for no other chunk.
  virtual void on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) = 0;
  // The peer can't supply the chunk. The listener must call Downloads::give_up() for it.
  virtual void on_lost(const RunKey& run, const ContentHash& hash, const Reason& why) = 0;
  // This site's disk could not store the chunk. It is requested again later, unless the listener gives it up.
  virtual void on_not_stored(const RunKey& run, const ContentHash& hash, const Error& why) = 0;
};

}  // namespace hansa::staging
