#include "src/base/keys/sodium_signatures.hpp"

#include <sodium.h>

#include <string>

#include "protocol/wire/codec.hpp"
#include "src/base/keys/sodium.hpp"

namespace hansa {
namespace {

constexpr std::string_view record_kind = "hansa/site-record/1:";
constexpr std::string_view digest_kind = "hansa/capacity-digest/1:";

std::string what_is_signed(std::string_view kind, std::string_view bytes) {
  std::string text;
  text.reserve(kind.size() + bytes.size());
  return text.append(kind).append(bytes);
}

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

bool verify_bytes(std::string_view kind, std::string_view bytes, const Signature& signature, const IdentityKey& by) {
  const auto text = what_is_signed(kind, bytes);
  return crypto_sign_verify_detached(signature.bytes.data(), unsigned_bytes(text), text.size(), by.bytes.data()) == 0;
}

}  // namespace

SodiumSignatures::SodiumSignatures(const SiteKeys& keys) {
  ensure_sodium();
  crypto_sign_seed_keypair(identity_.bytes.data(), secret_.data(), keys.identity_secret.bytes.data());
  crypto_kdf_derive_from_key(seal_key_.data(), seal_key_.size(), 1, "hansasea", keys.identity_secret.bytes.data());
  crypto_kdf_derive_from_key(nonce_key_.data(), nonce_key_.size(), 2, "hansasea", keys.identity_secret.bytes.data());
}

SodiumSignatures::~SodiumSignatures() {
  sodium_memzero(secret_.data(), secret_.size());
  sodium_memzero(seal_key_.data(), seal_key_.size());
  sodium_memzero(nonce_key_.data(), nonce_key_.size());
}

template <class T>
Signed<T> SodiumSignatures::sign_value(std::string_view kind, T value) const {
  Signed<T> made{.value = std::move(value)};
  made.bytes = encode(made.value);
  made.signature = sign(kind, made.bytes);
  return made;
}

Signature SodiumSignatures::sign(std::string_view kind, std::string_view bytes) const {
  const auto text = what_is_signed(kind, bytes);
  Signature signature;
  crypto_sign_detached(signature.bytes.data(), nullptr, unsigned_bytes(text), text.size(), secret_.data());
  return signature;
}
bool SodiumSignatures::verify(std::string_view kind, std::string_view bytes, const Signature& signature,
                              const IdentityKey& by) const {
  return verify_bytes(kind, bytes, signature, by);
}
ContentHash SodiumSignatures::hash(std::string_view bytes) const {
  return content_hash(bytes);
}

// The nonce comes first. It is a keyed hash of the bytes, so that sealing needs no randomness.
std::string SodiumSignatures::seal(std::string_view bytes) const {
  std::string sealed(crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES + bytes.size(), '\0');
  auto* nonce = reinterpret_cast<unsigned char*>(sealed.data());
  crypto_generichash(nonce, crypto_secretbox_NONCEBYTES, unsigned_bytes(bytes), bytes.size(), nonce_key_.data(),
                     nonce_key_.size());
  crypto_secretbox_easy(nonce + crypto_secretbox_NONCEBYTES, unsigned_bytes(bytes), bytes.size(), nonce,
                        seal_key_.data());
  return sealed;
}

std::optional<std::string> SodiumSignatures::unseal(std::string_view sealed) const {
  if (sealed.size() < crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES) return std::nullopt;
  const auto box = sealed.substr(crypto_secretbox_NONCEBYTES);
  std::string bytes(box.size() - crypto_secretbox_MACBYTES, '\0');
  const int code = crypto_secretbox_open_easy(reinterpret_cast<unsigned char*>(bytes.data()), unsigned_bytes(box),
                                              box.size(), unsigned_bytes(sealed), seal_key_.data());
  if (code != 0) return std::nullopt;
  return bytes;
}

SignedRecord SodiumSignatures::sign(SiteRecord record) const {
  return sign_value(record_kind, std::move(record));
}
SignedDigest SodiumSignatures::sign(CapacityDigest digest) const {
  return sign_value(digest_kind, std::move(digest));
}

bool SodiumSignatures::verify(const SignedRecord& record) const {
  return verify_bytes(record_kind, record.bytes, record.signature, record.value.identity);
}
bool SodiumSignatures::verify(const SignedDigest& digest, const IdentityKey& by) const {
  return verify_bytes(digest_kind, digest.bytes, digest.signature, by);
}

}  // namespace hansa
