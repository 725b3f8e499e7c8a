#include "protocol/controller/trust/peer_directory.hpp"

#include <algorithm>
#include <set>

#include "protocol/admission/documents.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

// Adopts the record's transport key, or returns false if that key is retired. Only a newer record retires the old key.
bool take_key(const SiteRecord& record, KeptAddress& kept) {
  constexpr std::size_t retired_max = 256;
  const bool is_same = record.transport == kept.key;
  if (is_same && (kept.key_version != 0 || kept.key == kept.instead_of)) return true;
  if (record.transport == kept.instead_of || std::ranges::count(kept.retired, record.transport) > 0) return false;
  if (std::tie(record.incarnation, record.version) > std::tie(kept.key_incarnation, kept.key_version)) {
    if (kept.key_version != 0) kept.retired.push_back(kept.key);  // version 0: not known to be older, so not retired
    if (kept.retired.size() > retired_max) kept.retired.erase(kept.retired.begin());
    kept.key_incarnation = record.incarnation;
    kept.key_version = record.version;
  }
  kept.key = record.transport;
  return true;
}

}  // namespace

void PeerDirectory::restore(const std::map<std::string, std::string>& stored) {
  for (auto at = stored.lower_bound(std::string(documents::addresses)); at != stored.end(); ++at) {
    if (!at->first.starts_with(documents::addresses)) break;
    if (auto kept = decode<KeptAddress>(at->second)) {
      addresses_[SiteName{at->first.substr(documents::addresses.size())}] = std::move(*kept);
    }
  }
}

void PeerDirectory::set_configured(Now now, std::vector<KnownSite> peers, Effects& out) {
  is_configured_ = true;
  configured_ = std::move(peers);
  if (admissions_) {
    std::map<SiteName, IdentityKey> names;
    for (const auto& peer : configured_) names.emplace(peer.site, peer.identity);
    admissions_->reserve_names(std::move(names));
  }
  refresh(now, out);
}

// Overrides `base` with the key and endpoints that the site has signed, but only under the identity known for it.
PeerAddress PeerDirectory::address_of(const SiteName& site, const IdentityKey& identity,
                                      const PeerAddress& base) const {
  const auto kept = addresses_.find(site);
  if (kept == addresses_.end() || kept->second.identity != identity || kept->second.instead_of != base.key) return base;
  auto address = base;
  address.key = kept->second.key;
  if (address.endpoints.empty()) address.endpoints = kept->second.endpoints;
  if (address.bulk_endpoints.empty()) address.bulk_endpoints = kept->second.bulk_endpoints;
  return address;
}

const KnownSite* PeerDirectory::find(const SiteName& site) const {
  for (const auto* peers : {&known_, &outer_}) {
    if (const auto found = std::ranges::find(*peers, site, &KnownSite::site); found != peers->end()) return &*found;
  }
  return nullptr;
}

const IdentityKey* PeerDirectory::identity_of(const SiteName& site) const {
  const auto* known = find(site);
  return known ? &known->identity : nullptr;
}

bool PeerDirectory::knows(const SiteName& site) const {
  return site == self_ || identity_of(site) || membership_.find(site) ||
         (admissions_ && (admissions_->find(site) || admissions_->bans().contains(site)));
}

std::string PeerDirectory::why_removed(const KnownSite& site) const {
  if (admissions_ && admissions_->is_banned(site.site, site.identity)) return "banned here";
  const auto* member = admissions_ ? admissions_->find(site.site) : nullptr;
  if (member && member->second.kind != StandingKind::member) return std::string(to_word(member->second.kind));
  return "neither configured nor admitted any more";
}

bool PeerDirectory::announces(const SiteName& site, const char* label) const {
  const auto* member = membership_.find(site);
  return member != nullptr && std::ranges::count(member->record->value.labels, label) > 0;
}

std::vector<PeerAddress> PeerDirectory::make_roster(const std::vector<KnownSite>& known, std::set<SiteName> names) {
  std::vector<PeerAddress> roster;
  // The first site that has a transport key keeps it, so that no site can take another's key by claiming it.
  std::set<TransportKey> keys{own_key_};
  const auto add = [&](PeerAddress address, const IdentityKey& identity) {
    address.identity = identity;
    if (!address.key.is_zero() && keys.insert(address.key).second) roster.push_back(std::move(address));
  };
  for (const auto& peer : known) add(peer.address, peer.identity);
  doubted_.clear();
  if (!admissions_) return roster;
  for (const auto& one : admissions_->doubted()) {
    if (!names.insert(one.site).second) continue;
    doubted_.insert(one.site);
    auto address = address_of(one.site, one.identity, {.site = one.site, .key = one.transport, .control_only = true});
    address.bulk_endpoints.clear();
    add(std::move(address), one.identity);
  }
  return roster;
}

void PeerDirectory::refresh(Now now, Effects& out) {
  std::vector<KnownSite> known;
  std::set<SiteName> names{self_};
  const auto add = [&](const SiteName& site, const IdentityKey& identity, PeerAddress base) {
    if (admissions_ && admissions_->is_banned(site, identity)) return;
    if (!names.insert(site).second) return;
    base.site = site;
    known.push_back({.site = site, .identity = identity, .address = address_of(site, identity, base)});
  };
  for (const auto& peer : configured_) add(peer.site, peer.identity, peer.address);
  if (admissions_) {
    for (const auto& one : admissions_->admitted()) {
      add(one.site, one.identity, {.site = one.site, .key = one.transport, .endpoints = {}, .bulk_endpoints = {}});
    }
  }
  auto roster = make_roster(known, names);
  std::vector<KnownSite> outer;
  for (const auto& peer : configured_) {
    const auto found = peer.is_outer ? std::ranges::find(known, peer.site, &KnownSite::site) : known.end();
    if (found == known.end()) continue;
    outer.emplace_back(std::move(*found)).is_outer = true;
    known.erase(found);
  }
  if (known != known_ || outer != outer_) ++version_;
  outer_ = std::move(outer);
  for (const auto& one : known_) {
    if (names.contains(one.site)) continue;
    out.events.push_back({.kind = "site_removed", .at = now.wall, .site = one.site, .text = why_removed(one)});
  }
  if (known.size() > known_.size()) last_added_ = now.instant;
  if (known != known_) membership_.set_known(now, known, out);
  known_ = std::move(known);
  if (!roster_ || *roster_ != roster) out.roster = roster;
  roster_ = std::move(roster);
}

void PeerDirectory::follow_admissions(Now now, Effects& out) {
  if (admissions_ && admissions_->take_changed()) refresh(now, out);
}

void PeerDirectory::record_learned(Now now, const SiteName& site, Effects& out) {
  const auto* member = membership_.find(site);
  const auto* known = find(site);
  if (!admissions_ || !member || !known) return;
  const auto& record = member->record->value;
  auto base = known->address.key;
  const auto configured =
      std::find_if(configured_.begin(), configured_.end(), [&](const auto& one) { return one.site == site; });
  if (configured != configured_.end()) {
    base = configured->address.key;
    if (record.transport == base && !addresses_.contains(site)) return;  // same key as configured
  } else if (const auto* member_of = admissions_->find(site)) {
    base = member_of->second.certificate.transport;
  }
  KeptAddress kept{.identity = record.identity, .key = base, .instead_of = base};
  const auto held = addresses_.find(site);
  if (held != addresses_.end() && held->second.identity == record.identity && held->second.instead_of == base)
    kept = held->second;
  kept.endpoints = record.endpoints;
  kept.bulk_endpoints = record.bulk_endpoints;
  if (!take_key(record, kept)) out.send.push_back({site, TrustNews{.retired_key = record.transport}});
  put_address(site, kept, out);
  refresh(now, out);
}

void PeerDirectory::put_address(const SiteName& site, const KeptAddress& kept, Effects& out) {
  auto& held = addresses_[site];
  if (held == kept) return;
  held = kept;
  out.persist.emplace_back(PutDocument{std::string(documents::addresses) + site.value, encode(kept)});
}

void PeerDirectory::forget_addresses(Effects& out) {
  for (const auto& [site, kept] : addresses_) {
    out.persist.emplace_back(PutDocument{std::string(documents::addresses) + site.value, {}});
  }
  addresses_.clear();
}

}  // namespace hansa
