// What the readers of single formats share.
#pragma once

#include "hansa/types/translation.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

inline constexpr double pool_nodes_max = 200'000;
inline constexpr double node_gpus_max = 1'024;
inline constexpr double mbit_s_max = 1e7;
inline constexpr double rtt_ms_max = 10'000;

inline constexpr const char* how_to_get_jobs =
    N_("; write the columns site,job,submit_s,run_s,gpus,cpus, or use: sacct --allusers --allocations --parsable2 "
       "--starttime now-30days --format JobID,User,Submit,Elapsed,Timelimit,AllocTRES,JobName");
inline constexpr const char* how_to_get_sites =
    N_("; write the columns site,nodes,gpus_per_node,cpus, or use: sinfo --Node --format '%N|%D|%c|%m|%G'");

// Looks for a header with a column for the time of submission, and returns whether it found one.
bool find_job_header(Records& table);
std::vector<TraceJob> jobs_by_header(Records& table, Notes& notes);
void sites_of_sinfo(Records& table, const std::string& site, Trace& trace);

// Adds the pool to the site `name`, which is created if needed. Unnamed pools with equal nodes are merged.
TraceSite& add_pool(std::vector<TraceSite>& sites, const std::string& name, Pool pool);
// Throws BadInput unless the factor is from 0.01 to 100.
void set_speed(Speeds& speeds, const std::string& model, double factor, const std::string& where);

}  // namespace hansa::replay
