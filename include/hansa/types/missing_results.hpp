// Results that are missing, in an outcome.
//
// Outcome::missing names them. The code of Outcome::reason counts them, and its sentence names them at its end, since
// release 0.1.0 reads nothing else.
#pragma once

#include <string>

#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa {

// "'out/a' changed while it was being read; 'out/b' was not made by the job; and 12 more"
std::string to_text(const MissingResults& missing);

// Names further results as missing, in both places.
void add_missing(Outcome& outcome, const MissingResults& further);

// Names these in the place of those that it named, in both places.
void replace_missing(Outcome& outcome, const MissingResults& missing);

// What a reason says beside the results that are missing.
Reason without_missing(const StatedReason& reason);

// Says `further` before or after the outcome's reason. What is missing stays at the end.
void prepend_reason(Outcome& outcome, Reason further);
void append_reason(Outcome& outcome, Reason further);

// Adds "ResultsMissing(3)" to what a job shows as REASON.
void mark_missing(Reason& reason, const MissingResults& missing);
// Puts "ResultsInConflict(2)" first, where a narrow column shows it.
void mark_conflicts(Reason& reason, std::uint64_t count);

// Whether results that the job made did not come home, or are in conflict.
bool lacks_results(const Outcome& outcome);

}  // namespace hansa
