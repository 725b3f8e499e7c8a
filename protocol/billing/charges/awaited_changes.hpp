// Whether a restored site still lacks changes, such as revoked tokens, that it had backed up at peers (its holders).
#pragma once

#include "protocol/billing/records/records.hpp"
#include "protocol/copies/restored_state.hpp"

namespace hansa::billing {

// Whether such changes may be missing, judged from the journal alone. The daemon asks before its controller runs.
inline bool may_await_changes(const Documents& documents, const StoreId& store) {
  for (const auto& kept : recovery_table.load(documents)) {
    if (kept.store == store) return !kept.complete || !changes_table.load(documents).empty();
  }
  return !former_stores_in(documents).empty();
}

}  // namespace hansa::billing
