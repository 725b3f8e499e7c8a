#pragma once

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"

namespace hansa::client {

Outcome run_lending(Context&, const Args&);

inline constexpr Option lending_options[] = {
    {"from", 0, "MONTH", N_("the first month")},
    {"to", 0, "MONTH", N_("the last month")},
    since_option,
    until_option,
    {"csv", 0, "", N_("print the months as CSV")},
    {"excel", 0, "", N_("CSV with a byte-order mark, so that Excel reads Chinese")},
    {"json", 0, "", N_("print the daemon's answer in JSON")},
    {"help", 0, "", N_("print this help")},
};

inline constexpr Verb lending_verb{
    "lending",       N_("show whether lending pays: use, earnings, power and lost bids (operators)"),
    "[options]",     "  hansa lending\n  hansa lending --from 2026-01 --csv --excel > lending.csv\n",
    lending_options, run_lending};

}  // namespace hansa::client
