#pragma once

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"

namespace hansa::client {

Outcome run_selling(Context&, const Args&);

inline constexpr Option selling_options[] = {
    {"free", 0, "GIB", N_("storage: what each organisation stores without paying")},
    {"month", 0, "MONTH", N_("only this month: 2026-03")},
    since_option,
    until_option,
    {"json", 0, "", N_("print the daemon's answer in JSON")},
    {"help", 0, "", N_("print this help")},
};

inline constexpr Verb selling_verb{
    "selling",
    N_("set a platform's margin and prices, and show its earnings (operators)"),
    "[show] | earnings [--month MONTH] [--since WHEN] [--until WHEN]\n"
    "       hansa selling margin PERCENT | price MODEL AMOUNT | reclaimable PERCENT\n"
    "       hansa selling discount ORGANISATION PERCENT | allow-loss | refuse-loss\n"
    "       hansa selling storage AMOUNT [--free GIB]",
    "  hansa selling margin 15\n"
    "  hansa selling price a100 9.80\n"
    "  hansa selling discount 3fa91c07 5\n"
    "  hansa selling storage 0.004 --free 100\n"
    "  hansa selling earnings --month 2026-03\n",
    selling_options,
    run_selling,
    Words::amounts,
    N_("price is for a unit-hour, and storage for a GiB and a day. The value none removes a setting.\n"
       "reclaimable is the discount on listed prices for reclaimable runs.\n"
       "An offer above the selling price loses, unless you allow a loss.\n")};

}  // namespace hansa::client
