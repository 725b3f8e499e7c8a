#include "src/site/centre/passage_index.hpp"

#include "protocol/centre/passage.hpp"

namespace hansa {
namespace {

PassageRoute route_of(const Passage& passage, const std::string& own_region) {
  const auto& request = *passage.request;
  const auto& behind = *request.route;
  const auto holder = behind.exists() ? ShareHolder{.party = behind.owner, .person = request.user} : holder_of(request);
  return {.origin = {passage.origin, passage.run, request.user, behind.exists() ? behind.region : own_region},
          .host = {passage.host, passage.run_at_host(), passage.user_at_host, region_of_summed_pool(passage.pool)},
          .holder = holder.at(passage.origin),
          .is_outward = passage.is_outward};
}

}  // namespace

PassageIndex::PassageIndex(std::string region, const std::map<std::string, std::string>& documents)
    : region_(std::move(region)) {
  for (const auto& [name, bytes] : documents) put(name, bytes);
}

void PassageIndex::note(const std::vector<StoreRecord>& records) {
  const std::lock_guard lock(mutex_);
  for (const auto& record : records) {
    if (const auto* document = std::get_if<PutDocument>(&record)) put(document->name, document->bytes);
  }
}

void PassageIndex::note_peers(const std::vector<PeerAddress>& peers) {
  const std::lock_guard lock(mutex_);
  for (const auto& peer : peers) add_name(peer.site);
}

// Empty bytes delete a document.
void PassageIndex::put(const std::string& document, const std::string& bytes) {
  if (!document.starts_with(passage_documents)) return;
  if (const auto former = by_document_.extract(document)) {
    for (const auto* end : {&former.mapped()->origin, &former.mapped()->host}) hops_.erase({end->site, end->run});
  }
  if (bytes.empty()) return;
  const auto passage = decode_passage(bytes);
  if (!passage) return;
  const auto route = by_document_[document] = std::make_shared<const PassageRoute>(route_of(*passage, region_));
  for (const bool is_to_host : {true, false}) {
    const Hop hop{route, is_to_host};
    hops_[{hop.from().site, hop.from().run}] = hop;
    add_name(hop.from().site);
  }
}

// Readers keep the set that they got, so a change makes a new one.
void PassageIndex::add_name(const SiteName& site) {
  if (names_->contains(site.value)) return;
  auto more = std::make_shared<Names>(*names_);
  more->insert(site.value);
  names_ = std::move(more);
}

std::optional<Hop> PassageIndex::find(const SiteName& from, const RunKey& run) const {
  const std::lock_guard lock(mutex_);
  const auto found = hops_.find({from, run});
  return found == hops_.end() ? std::nullopt : std::optional(found->second);
}

std::shared_ptr<const PassageIndex::Names> PassageIndex::names() const {
  const std::lock_guard lock(mutex_);
  return names_;
}

}  // namespace hansa
