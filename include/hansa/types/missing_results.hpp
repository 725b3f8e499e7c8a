// Edits the missing results of an outcome.
//
// They are recorded twice: Outcome::missing lists them, and Outcome::reason counts them in its code and names them at
// the end of its sentence. Release 0.1.0 reads only that sentence.
#pragma once

#include <string>

#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa {

// "'out/a' changed while it was being read; 'out/b' was not made by the job; and 12 more"
std::string to_text(const MissingResults& missing);

// Adds further missing results, both to Outcome::missing and to Outcome::reason.
void add_missing(Outcome& outcome, const MissingResults& further);

// Replaces the missing results, both in Outcome::missing and in Outcome::reason.
void replace_missing(Outcome& outcome, const MissingResults& missing);

// The reason without its part about missing results.
Reason without_missing(const StatedReason& reason);

// Put `further` before or after the outcome's reason. The missing results stay at the end.
void prepend_reason(Outcome& outcome, Reason further);
void append_reason(Outcome& outcome, Reason further);

// Adds "ResultsMissing(3)" to what a job shows as REASON.
void mark_missing(Reason& reason, const MissingResults& missing);
// Puts "ResultsInConflict(2)" at the front of the reason, so that a narrow column still shows it.
void mark_conflicts(Reason& reason, std::uint64_t count);

// Whether results that the job made did not come home, or are in conflict.
bool lacks_results(const Outcome& outcome);

}  // namespace hansa
