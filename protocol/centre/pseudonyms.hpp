// Pseudonyms: what a centre puts in the place of its neighbours' names, their stores and their users.
//
// Each is a hash under a secret that follows from the centre's identity key. So it is the same after a restart and
// after the loss of the disk, and nobody else can compute it.
#pragma once

#include <string>
#include <string_view>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/job.hpp"

namespace hansa {

CentreMark mark_of(const IdentityKey& centre);
bool is_pseudonym_of_owner(std::string_view text);

class Pseudonyms {
 public:
  // `signatures` must outlive this object.
  explicit Pseudonyms(const Signatures& signatures);

  StoreId alias_of(const StoreId& store) const;
  // The request as the next site gets it from this centre, in a call or in an award.
  Shared<JobRequest> passed_on(const JobRequest& request, const IdentityKey& origin_key,
                               const std::string& origin_region) const;

 private:
  std::string hex_of(const std::string& text, std::size_t digits) const;
  std::string user_of(const std::string& owner, const std::string& user) const;

  const Signatures& signatures_;
  std::string secret_;
};

// The payload without what Hansa has written into it about persons, accounts and sites.
EncodedPayload without_addresses(const EncodedPayload& payload);

}  // namespace hansa
