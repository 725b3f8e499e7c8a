// What a centre must know of each message of the bulk lane, to pass it on.
#pragma once

#include <cstdint>

#include "protocol/centre/hidden_names.hpp"
#include "protocol/wire/bulk_messages.hpp"

namespace hansa::centre {

// The run that a request names. Null for an answer, and for the messages of `hansa dataset copy`.
RunKey* run_of_request(BulkMessage& message);
// The number of a request, or of the request that it answers. Null for the messages of `hansa dataset copy`.
std::uint64_t* number_of(BulkMessage& message);
// The chunk that a request asks for. Null for all other messages.
const ContentHash* chunk_asked_by(const BulkMessage& request);

// A host reads its run's inputs and calls its origin's API. All else is the origin's to ask. Volumes go both ways.
bool may_go(const BulkMessage& request, bool to_host);
// Whether the request acts, and so must arrive at most once.
bool has_effect(const BulkMessage& request);
// How long a request may wait at the centre for its passage or its link. Its asker would not expect it to arrive later.
Duration wait_max_of(const BulkMessage& request);
// How long after that an answer may come.
Duration patience_with(const BulkMessage& request);

bool answers(const BulkMessage& answer, const BulkMessage& request);
// Takes the names of sites out of an answer's reasons and errors. What the job wrote stays as it is.
void hide_names(BulkMessage& answer, const HiddenNames& hidden);

}  // namespace hansa::centre
