// PassageIndex: where a centre sends what its neighbours ask about a run, without asking the controller.
//
// It follows the journal's passages (protocol/centre/passage.hpp). Any thread.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/transport.hpp"
#include "hansa/types/records.hpp"
#include "src/base/os/share_holder.hpp"

namespace hansa {

// One of the centre's two neighbours on a run's way, and what it knows the run by.
struct PassageEnd {
  SiteName site;
  RunKey run;
  std::string user;
  std::string region;  // of the real origin or host; it stands for the names that this end mentions
};

struct PassageRoute {
  PassageEnd origin;
  PassageEnd host;
  ShareHolder holder;  // keeps the origins behind one neighbour apart
  bool is_outward = false;
};

// A message's way through the centre.
struct Hop {
  std::shared_ptr<const PassageRoute> route;
  bool is_to_host = false;

  const PassageEnd& from() const { return is_to_host ? route->origin : route->host; }
  const PassageEnd& to() const { return is_to_host ? route->host : route->origin; }
};

class PassageIndex {
 public:
  using Names = std::set<std::string, std::less<>>;

  // `region` is the centre's own. `documents` are those of the journal at the start.
  PassageIndex(std::string region, const std::map<std::string, std::string>& documents);

  void note(const std::vector<StoreRecord>& records);
  void note_peers(const std::vector<PeerAddress>& peers);

  // Nothing unless `from` is a neighbour of a passage, and knows it as `run`.
  std::optional<Hop> find(const SiteName& from, const RunKey& run) const;
  // Of all sites that this centre knows or has known.
  std::shared_ptr<const Names> names() const;

 private:
  void put(const std::string& document, const std::string& bytes);
  void add_name(const SiteName& site);

  const std::string region_;
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const PassageRoute>> by_document_;
  std::map<std::pair<SiteName, RunKey>, Hop> hops_;
  std::shared_ptr<const Names> names_ = std::make_shared<Names>();
};

}  // namespace hansa
