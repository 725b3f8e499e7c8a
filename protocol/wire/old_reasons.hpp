// Older releases stored and sent reasons as plain sentences. The decoder calls these functions to add the matching
// codes, so that the rest of the program always sees a code. A reason that came with its code stays as it is.
#pragma once

#include "protocol/wire/bulk_messages.hpp"
#include "protocol/wire/messages.hpp"

namespace hansa::wire {

void add_codes(MissingResult& value);
void add_codes(Outcome& value);
void add_codes(CheckpointState& value);
void add_codes(Checkpoint& value);
void add_codes(JobRecord& value);
void add_codes(RunRecord& value);
void add_codes(Decline& value);
void add_codes(Return& value);
void add_codes(ChunkMissing& value);

}  // namespace hansa::wire
