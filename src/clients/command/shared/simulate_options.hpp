// The options of `hansa simulate`. The program hansa-simulate, which does the work, reads them too.
#pragma once

#include "hansa/types/translation.hpp"
#include "src/api/job_options/args.hpp"

namespace hansa::client {

inline constexpr Option simulate_options[] = {
    {"jobs", 0, "[SITE=]FILE",
     N_("a trace: CSV, SWF, or what sacct --parsable2 or hansa history --json printed; repeatable")},
    {"capacity", 0, "[SITE=]FILE",
     N_("the sites: CSV, scenario.toml, what sinfo printed, or live for this federation (default); repeatable")},
    {"rtt", 0, "FILE", N_("round trips in ms, a row and a column for each site (default: 4 ms)")},
    {"bandwidth", 0, "MBIT|FILE", N_("Mbit/s between sites: one figure, or a table as for --rtt (default: 1000)")},
    {"speed", 0, "MODEL=FACTOR", N_("how much faster jobs run on a model than in the trace: h800=2.5; repeatable")},
    {"wish", 0, "WISH=SHARE",
     N_("a drawn share of the jobs is cheapest, greenest, local or patient: patient=0.5; reclaimable=0.25 draws among "
        "those over six hours, and the sites lend; repeatable")},
    {"patience", 0, "TIME", N_("how long a patient job without a deadline may wait (default: 24h)")},
    {"mode", 0, "MODE", N_("isolated, federated, central (one queue for all sites) or all (default)")},
    {"order", 0, "ORDER", N_("short-first (default) or fifo")},
    {"limits", 0, "exact|FACTOR",
     N_("time limits: the run times, or over-stated by 1 to FACTOR for each user (default: the trace's own)")},
    {"set", 0, "[SITE:]KEY=VALUE", N_("a key of hansad.toml: placement.fan_out=4; repeatable")},
    {"policy", 0, "[SITE=]FILE", N_("the policy of one site, or of all; repeatable")},
    {"repeat", 0, "N", N_("so many runs, with submissions moved by up to 30 s (default: one run, unmoved)")},
    {"seed", 0, "N", N_("the same seed gives the same output (default 1)")},
    {"explain", 0, "JOB", N_("tell the story of this job of the trace")},
    {"csv", 0, "FILE", N_("write what became of each job")},
    {"excel", 0, "", N_("CSV with a byte-order mark, so that Excel reads Chinese")},
    {"compare", 0, "FILE", N_("compare each job with what --csv wrote in another run")},
    {"report", 0, "FILE", N_("run all modes; write an HTML page with plots, and CSV beside it")},
    {"capacity-history", 0, "FILE", N_("write the federation's history as a new capacity.db, marked as simulated")},
    {"json", 0, "", N_("print JSON, with times in seconds")},
    {"help", 0, "", N_("print this help")},
};

}  // namespace hansa::client
