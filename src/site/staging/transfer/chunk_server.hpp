// ChunkServer: gives chunks to the peers that may read them.
//
// Threading: only on the staging event loop. Workers read and send.
#pragma once

#include <map>
#include <string>

#include "protocol/wire/bulk_messages.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/results/recollect.hpp"
#include "src/site/staging/transfer/recently_sent.hpp"

namespace hansa::staging {

class ChunkServer {
 public:
  ChunkServer(const Context& context, Recollector& recollector) : context_(context), recollector_(recollector) {}

  // False while the limit of answers in preparation for this peer is reached.
  bool has_room_for(const SiteName& peer) const;
  void serve(const SiteName& peer, const ChunkGet& get);

 private:
  void answer(const SiteName& peer, const ChunkGet& get);
  void not_read(const SiteName& peer, const ChunkGet& get, const Reason& why);

  const Context& context_;
  Recollector& recollector_;
  std::map<SiteName, std::size_t> serving_;  // answers being prepared
  std::map<ContentHash, int> unread_;        // chunks that this site's disk failed to read, and how often
  RecentlySent sent_;
};

}  // namespace hansa::staging
