#include "src/site/transport/spare_keys.hpp"

#include <sodium.h>

#include <algorithm>

namespace hansa::transport {
namespace {

TransportKey spare_key_of(const IdentityKey& identity) {
  TransportKey key;
  return crypto_sign_ed25519_pk_to_curve25519(key.bytes.data(), identity.bytes.data()) == 0 ? key : TransportKey{};
}

CurveKeys spare_keys_of(const std::array<std::uint8_t, 32>& identity_secret) {
  IdentityKey identity;
  std::array<unsigned char, crypto_sign_SECRETKEYBYTES> expanded{};
  crypto_sign_seed_keypair(identity.bytes.data(), expanded.data(), identity_secret.data());
  CurveKeys keys{.own = spare_key_of(identity)};
  crypto_sign_ed25519_sk_to_curve25519(keys.secret.data(), expanded.data());
  sodium_memzero(expanded.data(), expanded.size());
  return keys;
}

}  // namespace

void SpareKeys::configure(SpareKeyOptions options) {
  options_ = std::move(options);
  if (!options_.identity_secret) return;
  own_spare_ = spare_keys_of(*options_.identity_secret);
  if (options_.is_in_doubt) unused_keys_ = own_spare_;
}

void SpareKeys::set(std::vector<PeerAddress> addresses) {
  if (sites_.empty()) since_ = reactor_.now;
  auto before = std::exchange(sites_, {});
  for (auto& address : addresses) {
    auto& site = sites_[address.site] = std::move(before[address.site]);
    const bool is_same = !site.address.site.empty() && site.address.identity == address.identity;
    site.address = std::move(address);
    if (is_same) continue;
    site.spare = spare_key_of(site.address.identity);
    begin_turn(site, false);
  }
  pass_on();
}

void SpareKeys::pass_on() {
  std::vector<PeerAddress> addresses;
  addresses.reserve(sites_.size());
  reactor_.dials_as.clear();
  reactor_.tries_spare_key.clear();
  for (const auto& [name, site] : sites_) {
    addresses.emplace_back(site.address).key = site.key(site.uses_spare);
    if (site.is_shown_spare) reactor_.dials_as[addresses.back().key] = own_spare_;
    if (site.is_shown_spare || site.uses_spare) reactor_.tries_spare_key.insert(name);
  }
  peers_.set(std::move(addresses));
  reactor_.timers_changed = true;
}

const PeerLane* SpareKeys::lane_of(const Site& site) const {
  return peers_.admitted(z85_of(site.key(site.uses_spare)), Lane::control);
}

// Starts trying one pair of keys. A site with several endpoints gets longer, as each may take a handshake to fail.
void SpareKeys::begin_turn(Site& site, bool uses_spare, bool is_shown_spare) const {
  const auto slow = std::max<std::ptrdiff_t>(0, std::ssize(site.address.endpoints) - 1);
  site.uses_spare = uses_spare;
  site.is_shown_spare = is_shown_spare;
  site.turn_ends =
      reactor_.now + slow * reactor_.timing.handshake +
      (uses_spare || is_shown_spare ? options_.patience / 4 : options_.patience + reactor_.timing.handshake);
}

// Tries both keys of the peer with our usual key, then both with our spare key. Each turn opens new connections.
void SpareKeys::next_turn(Site& site) const {
  if (!site.uses_spare) return begin_turn(site, true, site.is_shown_spare);
  begin_turn(site, false,
             !site.is_shown_spare && options_.has_rotated && !uses_spare_ && !site.address.endpoints.empty());
}

// A peer's usual key replaces its spare key at once. Its spare key is accepted only while there is no link.
void SpareKeys::offer(std::string_view user_id) {
  if (peers_.admits(user_id)) return;
  for (auto& [name, site] : sites_) {
    if (site.spare.is_zero() || z85_of(site.key(!site.uses_spare)) != user_id) continue;
    const auto* lane = lane_of(site);
    if (lane == nullptr || (lane->up() && !site.uses_spare)) return;
    begin_turn(site, !site.uses_spare);
    return pass_on();
  }
}

void SpareKeys::tick() {
  if (reactor_.now < deadline()) return;
  next_look_ = reactor_.now + options_.patience / 10;
  bool has_link = false, has_changed = false;
  for (auto& [name, site] : sites_) {
    const auto* lane = lane_of(site);
    const bool is_up = lane != nullptr && lane->up();
    has_link = has_link || is_up;
    if (!site.is_shown_spare && (is_up || (lane == nullptr && !site.uses_spare))) {
      begin_turn(site, site.uses_spare);
    } else if (!reactor_.tries_spare_key.contains(name) && lane != nullptr && lane->finds_nobody()) {
      site.turn_ends = std::max(site.turn_ends, reactor_.now + options_.patience / 2);  // no other key would help
    } else if (reactor_.now >= site.turn_ends && !site.spare.is_zero()) {
      next_turn(site);
      has_changed = true;
    }
  }
  if (has_changed) pass_on();
  if (unused_keys_) look_at_own_key(has_link);
}

// Switches between our usual and our spare key. Without a link, the spare key stays until a peer that only dials out
// has tried all keys. With a link, it stays until the peer has accepted this restored daemon (DaemonWatch). Then the
// usual key returns, because older peers know no spare key.
void SpareKeys::look_at_own_key(bool has_link) {
  if (std::exchange(had_link_, has_link) != has_link) since_ = reactor_.now;
  if (!has_link && peers_.has_cut_any_off()) since_ = reactor_.now;  // that peer has accepted the key in use
  const auto lasted = (reactor_.now - since_) / options_.patience;
  if (uses_spare_ ? lasted >= (has_link ? 6 : 3) : !has_link && lasted >= 1) return swap_own_keys();
  if (lasted < 12) return;
  unused_keys_.reset();
  options_.key_works();
}

void SpareKeys::swap_own_keys() {
  if (!unused_keys_) return;
  peers_.clear();
  std::swap(reactor_.keys, *unused_keys_);
  uses_spare_ = !uses_spare_;
  since_ = reactor_.now;
  if (uses_spare_) reactor_.remark("no peer accepts this site's transport key: trying the spare key of its identity");
  for (const auto& listener : listeners_) {
    if (const auto bound = listener ? listener->take_new_keys() : success(); !bound)
      reactor_.notice(bound.error().text);
  }
  for (auto& [name, site] : sites_) begin_turn(site, false);
  pass_on();
}

}  // namespace hansa::transport
