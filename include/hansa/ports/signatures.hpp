// Port: signing what this site says, checking what others say, and the hash that names statements.
//
// Pure functions of their arguments; may be called from any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/crypto.hpp"
#include "hansa/types/site.hpp"

namespace hansa {

class Signatures {
 public:
  virtual ~Signatures() = default;

  virtual IdentityKey identity() const = 0;
  virtual ContentHash hash(std::string_view bytes) const = 0;

  // `kind` is a word for what is signed, so that bytes signed as one kind can never be shown as another.
  virtual Signature sign(std::string_view kind, std::string_view bytes) const = 0;
  virtual bool verify(std::string_view kind, std::string_view bytes, const Signature& signature,
                      const IdentityKey& by) const = 0;

  // Encrypts for this site itself. unseal() gives nothing for bytes that another key sealed, or that were changed.
  virtual std::string seal(std::string_view bytes) const = 0;
  virtual std::optional<std::string> unseal(std::string_view sealed) const = 0;

  virtual SignedRecord sign(SiteRecord record) const = 0;
  virtual SignedDigest sign(CapacityDigest digest) const = 0;
  // These check `bytes`, not whether `value` matches them: the decoder made it from them. A record must be signed by
  // the identity that it names.
  virtual bool verify(const SignedRecord& record) const = 0;
  virtual bool verify(const SignedDigest& digest, const IdentityKey& by) const = 0;
};

}  // namespace hansa
