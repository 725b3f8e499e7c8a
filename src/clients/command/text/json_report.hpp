// --json for the verbs that report in sentences, such as hansa backup and hansa leave.
//
// Such a verb prints its sentences as always, and names its facts with report_json(). With --json, standard output gets
// one object instead: the facts, and the sentences as the list "text".
#pragma once

#include <nlohmann/json_fwd.hpp>

namespace hansa::client {

// From now on print() keeps its text for the report, and the language is English.
void begin_json_report();
// Adds the fields of an object to the report. It does nothing if no report was begun.
void report_json(const nlohmann::json& facts);
// Prints the report. A verb that failed before it named any fact has none, and its sentences go to standard error.
void end_json_report();

}  // namespace hansa::client
