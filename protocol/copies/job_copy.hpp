// What a holder gets of a job's record: a readable copy, or a sealed one if policy keeps the job from that holder.
//
// A sealed copy is an ordinary JobRecord that shows only the job's id, epoch, state and host. The whole copy is inside
// it, encrypted for the origin, in the place of the idempotency key. No readable copy has such a key, and a holder of
// any release stores and returns that field unread.
#pragma once

#include <optional>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/records.hpp"

namespace hansa {

// What others may need of a record, and no more.
JobRecord copied(const JobRecord& record);

JobRecord sealed_copy(const JobRecord& record, const Signatures& crypto);

inline bool is_sealed(const JobRecord& copy) {
  return !copy.idempotency_key->empty();
}

// The copy inside a sealed one. Returns nothing unless this site has sealed it, and for this very job.
std::optional<JobRecord> unsealed(const JobRecord& copy, const Signatures& crypto);

}  // namespace hansa
