#pragma once

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"

namespace hansa::client {

Outcome run_rental(Context&, const Args&);

inline constexpr Option rental_options[] = {
    {"to", 0, "SITE", N_("offer: the site that may accept")},
    {"pool", 'p', "POOL", N_("offer: the pool of the nodes")},
    {"nodes", 'N', "COUNT", N_("offer: how many whole nodes")},
    {"from", 0, "DAY", N_("offer: the first day by this site's clock: 2027-03-01, today or tomorrow")},
    {"days", 0, "COUNT", N_("offer: how many days, at most 366")},
    {"price", 0, "AMOUNT", N_("offer: of an accelerator for an hour, or of a core in a pool without any")},
    {"expires", 0, "TIME", N_("offer: how long it holds the nodes without an acceptance (default: 3d)")},
    {"account", 'A', "BUDGET", N_("accept: the budget that pays, and whose jobs may use the nodes")},
    {"org", 0, "NAME", N_("accept: the organisation of a platform that pays")},
    since_option,
    until_option,
    yes_option,
    {"json", 0, "", N_("print the daemon's answer in JSON")},
    {"noheader", 'h', "", N_("print no header")},
    {"help", 0, "", N_("print this help")},
};

inline constexpr Verb rental_verb{
    "rental",
    N_("list rentals of whole nodes; offer, accept and end them (operators)"),
    "[list] [--since WHEN] [--until WHEN]\n"
    "       hansa rental offer --to SITE --pool POOL --nodes COUNT\n"
    "                          --from DAY --days COUNT --price AMOUNT\n"
    "       hansa rental accept RENTAL [-A BUDGET] [--org NAME]\n"
    "       hansa rental end RENTAL",
    "  hansa rental offer --to speech --pool a100 --nodes 8 --from tomorrow --days 30 --price 6\n"
    "  hansa rental accept taihu-r1 -A training\n"
    "  sbatch --reservation taihu-r1 train.sh\n",
    rental_options,
    run_rental,
    Words::amounts,
    N_("Each day is charged, used or not. The budget's jobs go there by themselves, at no further cost.\n"
       "end withdraws or declines an offer. A rental ends early once both operators have ended it.\n"),
    "list"};

}  // namespace hansa::client
