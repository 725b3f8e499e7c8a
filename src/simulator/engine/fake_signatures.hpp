// Hashes and signatures that cost nothing and repeat exactly, for tests and simulations of thousands of sites.
//
// A signature is a hash of the signer's key and the bytes: anybody could make one, and yet a value that was changed, or
// signed by another, is found out as with the real thing.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "hansa/ports/signatures.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa::sim {

class FakeSignatures : public Signatures {
 public:
  explicit FakeSignatures(std::string_view who) : FakeSignatures(identity_of(who)) {}
  explicit FakeSignatures(const IdentityKey& identity) : identity_(identity) {}

  // The key of a site of this name, so that tests can write it down.
  static IdentityKey identity_of(std::string_view who) {
    IdentityKey key;
    spread(mix(seed, who), key.bytes);
    return key;
  }

  IdentityKey identity() const override { return identity_; }
  ContentHash hash(std::string_view bytes) const override {
    ContentHash made;
    spread(mix(seed, bytes), made.bytes);
    return made;
  }

  Signature sign(std::string_view kind, std::string_view bytes) const override {
    return made_by(identity_, kind, bytes);
  }
  bool verify(std::string_view kind, std::string_view bytes, const Signature& signature,
              const IdentityKey& by) const override {
    ++verified;
    return signature == made_by(by, kind, bytes);
  }

  std::string seal(std::string_view bytes) const override {
    return to_hex(identity_).append(bytes.rbegin(), bytes.rend());
  }
  std::optional<std::string> unseal(std::string_view sealed) const override {
    const auto key = to_hex(identity_);
    if (!sealed.starts_with(key)) return std::nullopt;
    sealed.remove_prefix(key.size());
    return std::string(sealed.rbegin(), sealed.rend());
  }

  SignedRecord sign(SiteRecord record) const override { return sign_value("r", std::move(record)); }
  SignedDigest sign(CapacityDigest digest) const override { return sign_value("d", std::move(digest)); }
  bool verify(const SignedRecord& record) const override {
    return verify("r", record.bytes, record.signature, record.value.identity);
  }
  bool verify(const SignedDigest& digest, const IdentityKey& by) const override {
    return verify("d", digest.bytes, digest.signature, by);
  }

  mutable std::uint64_t verified = 0;  // how many signatures were checked

 private:
  static constexpr std::uint64_t seed = 0xcbf29ce484222325;

  // FNV-1a.
  static std::uint64_t mix(std::uint64_t hash, std::string_view bytes) {
    for (const char c : bytes) hash = (hash ^ static_cast<std::uint8_t>(c)) * 0x100000001b3;
    return hash;
  }
  template <class Bytes>
  static void spread(std::uint64_t hash, Bytes& bytes) {
    for (auto& byte : bytes) {
      hash = hash * 6364136223846793005u + 1442695040888963407u;
      byte = static_cast<std::uint8_t>(hash >> 56);
    }
  }
  static Signature made_by(const IdentityKey& key, std::string_view kind, std::string_view bytes) {
    const std::string_view name(reinterpret_cast<const char*>(key.bytes.data()), key.bytes.size());
    Signature signature;
    spread(mix(mix(mix(seed, name), kind), bytes), signature.bytes);
    return signature;
  }
  template <class T>
  Signed<T> sign_value(std::string_view kind, T value) const {
    Signed<T> made{.value = std::move(value)};
    made.bytes = encode(made.value);
    made.signature = made_by(identity_, kind, made.bytes);
    return made;
  }

  IdentityKey identity_;
};

}  // namespace hansa::sim
