#include "src/clients/command/slurm/job_facts.hpp"

#include <strings.h>

#include <algorithm>
#include <cmath>

#include "hansa/types/job_matching.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/slurm/squeue_columns.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

using Job = const nlohmann::json&;

std::string whole(double number) {
  return std::to_string(static_cast<std::int64_t>(number));
}
double of_request(Job job, const char* field) {
  return number_of(object_of(job, "request"), field);
}
double of_outcome(Job job, const char* field) {
  return number_of(object_of(job, "outcome"), field);
}
std::string of_submission(Job job, const char* field) {
  return text_of(object_of(job, "submission"), field);
}
double count_in_column(char letter, Job job) {
  return std::stod(squeue_value(letter, job));
}
double core_seconds(Job job) {
  return std::floor(run_seconds(job)) * count_in_column('C', job);
}

template <char Letter>
std::string as_squeue(Job job) {
  const auto text = squeue_value(Letter, job);
  return text == "N/A" ? "Unknown" : text;
}

std::string exit_of_job(Job job) {
  return exit_code_and_signal(object_of(job, "outcome"));
}

bool asks_for_range(Job job) {
  return of_request(job, "nodes_max") > of_request(job, "nodes");
}
double counted_nodes(Job job) {
  return asks_for_range(job) ? count_in_column('D', job) : of_request(job, "nodes");
}

double memory_mib_of_job(Job job) {
  const bool by_core = asks_for_range(job) && !submitted_option(job, "mem-per-cpu").empty();
  const auto shares =
      by_core ? count_in_column('C', job) / std::max(1.0, of_request(job, "cores_per_node")) : counted_nodes(job);
  return shares * of_request(job, "memory_bytes_per_node") / (1 << 20);
}

std::string memory_of_job(Job job) {
  const auto mib = memory_mib_of_job(job);
  return mib == 0 ? "0" : std::fmod(mib, 1024) == 0 ? whole(mib / 1024) + "G" : whole(mib) + "M";
}

double waited_seconds(Job job) {
  return std::stod(squeue_value("PendingTime", job));
}
std::string waited_time(Job job) {
  return clock_time(waited_seconds(job));
}
std::string waited_core_seconds(Job job) {
  return whole(waited_seconds(job) * count_in_column('C', job));
}
std::string waited_core_time(Job job) {
  return clock_time(waited_seconds(job) * count_in_column('C', job));
}

std::string trackable_resources(Job job) {
  const auto gpus = counted_nodes(job) * of_request(job, "accelerators_per_node");
  const auto mib = memory_mib_of_job(job);
  return "cpu=" + as_squeue<'C'>(job) + (gpus > 0 ? ",gres/gpu=" + whole(gpus) : "") +
         (mib > 0 ? ",mem=" + whole(mib) + "M" : "") + ",node=" + as_squeue<'D'>(job);
}

std::string stream_of(Job job, const char* field) {
  const auto pattern = of_submission(job, field);
  const auto name = expand_file_name(pattern.empty() ? of_submission(job, "stdout_path") : pattern, job);
  return name.empty() || name.starts_with('/') ? name : of_submission(job, "folder") + "/" + name;
}

std::string of_cost(Job job, const char* field) {
  return text_of(object_of(job, "cost"), field);
}

// The order matters: an abbreviation selects the first field that begins with it.
constexpr JobFact all_job_facts[] = {
    {"Account", 10,
     [](Job job) { return of_cost(job, "budget").empty() ? of_submission(job, "account") : of_cost(job, "budget"); }},
    {"AllocCPUS", 10, as_squeue<'C'>},
    {"AllocNodes", 10, as_squeue<'D'>},
    {"AllocTRES", 10, trackable_resources},
    {"Cluster", 10, [](Job job) { return text_of(job, "origin"); }},
    {"Comment", 14, [](Job job) { return of_submission(job, "comment"); }},
    {"Command", 20, [](Job job) { return of_submission(job, "command"); }},
    {"CPUTime", 10, [](Job job) { return clock_time(core_seconds(job)); }},
    {"CPUTimeRAW", 10, [](Job job) { return whole(core_seconds(job)); }},
    {"DerivedExitCode", 15,
     [](Job job) { return exit_code_and_signal(object_of(object_of(job, "outcome"), "worst_step")); }},
    {"Dependency", 20, [](Job job) { return of_submission(job, "dependency"); }},
    {"Elapsed", 10, [](Job job) { return clock_time(run_seconds(job)); }},
    {"ElapsedRaw", 10, [](Job job) { return whole(run_seconds(job)); }},
    {"Eligible", 19, as_squeue<'V'>},
    {"End", 19, [](Job job) { return text_of(job, "ended").empty() ? "Unknown" : as_squeue<'e'>(job); }},
    {"ExitCode", 8, exit_of_job},
    {"JobID", -12, slurm_shown_id},
    {"JobIDRaw", -12, slurm_job_id},
    {"JobName", 10, [](Job job) { return text_of(job, "name"); }},
    {"MaxRSS", 10, nullptr},
    {"NCPUS", 10, as_squeue<'C'>},
    {"NNodes", 8, as_squeue<'D'>},
    {"NodeList", 15, [](Job job) { return node_list_of(job).empty() ? "None assigned" : node_list_of(job); }},
    {"NTasks", 8, nullptr},
    {"Partition", 10, pool_of},
    {"Priority", 10, as_squeue<'Q'>},
    {"QOS", 10, [](Job job) { return of_submission(job, "qos"); }},
    {"Reason", 22, as_squeue<'r'>},
    {"ReqCPUS", 8, as_squeue<'C'>},
    {"ReqMem", 10, memory_of_job},
    {"ReqNodes", 8, as_squeue<'D'>},
    {"ReqTRES", 10, trackable_resources},
    {"Restarts", 8, [](Job job) { return whole(number_of(object_of(job, "submission"), "restarts")); }},
    {"Start", 19, [](Job job) { return text_of(job, "started").empty() ? "Unknown" : as_squeue<'S'>(job); }},
    {"State", 10, [](Job job) { return std::string(accounted_state(slurm_state_of(job))); }},
    {"StdErr", 20, [](Job job) { return stream_of(job, "stderr_path"); }},
    {"StdOut", 20, [](Job job) { return stream_of(job, "stdout_path"); }},
    {"Submit", 19, as_squeue<'V'>},
    {"Timelimit", 10, [](Job job) { return clock_time(number_of(job, "time_limit_s")); }},
    {"TimelimitRaw", 10, [](Job job) { return whole(std::ceil(number_of(job, "time_limit_s") / 60)); }},
    {"TotalCPU", 10, [](Job job) { return clock_time(of_outcome(job, "cpu_s")); }},
    {"User", 9, as_squeue<'u'>},
    {"WorkDir", 20, [](Job job) { return of_submission(job, "folder"); }},
    {"AdminComment", 10, nullptr},
    {"AveCPU", 10, nullptr},
    {"AveDiskRead", 10, nullptr},
    {"AveDiskWrite", 10, nullptr},
    {"AvePages", 10, nullptr},
    {"AveRSS", 10, nullptr},
    {"AveVMSize", 10, nullptr},
    {"Constraints", 10, as_squeue<'f'>},
    {"ConsumedEnergy", 10, nullptr},
    {"Flags", 10, nullptr},
    {"GID", 10, as_squeue<'G'>},
    {"Group", 10, as_squeue<'g'>},
    {"MaxDiskRead", 10, nullptr},
    {"MaxDiskWrite", 10, nullptr},
    {"MaxPages", 10, nullptr},
    {"MaxRSSNode", 10, nullptr},
    {"MaxRSSTask", 10, nullptr},
    {"MaxVMSize", 10, nullptr},
    {"MinCPU", 10, nullptr},
    {"Planned", 10, waited_time},
    {"Reservation", 10, as_squeue<'v'>},
    {"Reserved", 10, waited_time},
    {"SubmitLine", 10, nullptr},
    {"Suspended", 10, [](Job) { return clock_time(0); }},
    {"SystemCPU", 10, nullptr},
    {"TRESUsageInAve", 10, nullptr},
    {"TRESUsageInMax", 10, nullptr},
    {"TRESUsageInTot", 10, nullptr},
    {"UID", 10, as_squeue<'U'>},
    {"UserCPU", 10, nullptr},
    {"WCKey", 10, as_squeue<'w'>},
    {"AssocID", 10, nullptr},
    {"AveCPUFreq", 10, nullptr},
    {"BlockID", 10, nullptr},
    {"ConsumedEnergyRaw", 17, nullptr},
    {"Container", 10, nullptr},
    {"DBIndex", 10, nullptr},
    {"Extra", 10, nullptr},
    {"FailedNode", 10, nullptr},
    {"Layout", 10, nullptr},
    {"Licenses", 10, as_squeue<'W'>},
    {"MaxDiskReadNode", 15, nullptr},
    {"MaxDiskReadTask", 15, nullptr},
    {"MaxDiskWriteNode", 16, nullptr},
    {"MaxDiskWriteTask", 16, nullptr},
    {"MaxPagesNode", 12, nullptr},
    {"MaxPagesTask", 12, nullptr},
    {"MaxVMSizeNode", 13, nullptr},
    {"MaxVMSizeTask", 13, nullptr},
    {"McsLabel", 10, nullptr},
    {"MinCPUNode", 10, nullptr},
    {"MinCPUTask", 10, nullptr},
    {"OriginalSLUID", 13, nullptr},
    {"PlannedCPU", 10, waited_core_time},
    {"PlannedCPURAW", 13, waited_core_seconds},
    {"QOSRAW", 10, nullptr},
    {"QOSREQ", 10, as_squeue<'q'>},
    {"ReqCPUFreq", 10, nullptr},
    {"ReqCPUFreqGov", 13, nullptr},
    {"ReqCPUFreqMax", 13, nullptr},
    {"ReqCPUFreqMin", 13, nullptr},
    {"ReqReservation", 14, as_squeue<'v'>},
    {"ReservationId", 13, nullptr},
    {"ResvCPU", 10, waited_core_time},
    {"ResvCPURAW", 10, waited_core_seconds},
    {"SegmentSize", 11, nullptr},
    {"SLUID", 10, nullptr},
    {"StdIn", 10, [](Job) { return std::string("/dev/null"); }},
    {"SystemComment", 13, nullptr},
    {"TRESUsageInMaxNode", 18, nullptr},
    {"TRESUsageInMaxTask", 18, nullptr},
    {"TRESUsageInMin", 14, nullptr},
    {"TRESUsageInMinNode", 18, nullptr},
    {"TRESUsageInMinTask", 18, nullptr},
    {"TRESUsageOutAve", 15, nullptr},
    {"TRESUsageOutMax", 15, nullptr},
    {"TRESUsageOutMaxNode", 19, nullptr},
    {"TRESUsageOutMaxTask", 19, nullptr},
    {"TRESUsageOutMin", 15, nullptr},
    {"TRESUsageOutMinNode", 19, nullptr},
    {"TRESUsageOutMinTask", 19, nullptr},
    {"TRESUsageOutTot", 15, nullptr},
    {"WCKeyID", 10, nullptr},
    // Hansa's own fields come last, so that abbreviations keep the meaning that they have in Slurm.
    {"Cost", 14, [](Job job) { return of_cost(job, "amount"); }},
    {"Currency", 8, [](Job job) { return of_cost(job, "currency"); }},
};

}  // namespace

std::span<const JobFact> job_facts() {
  return all_job_facts;
}

const JobFact* find_job_fact(std::string_view name) {
  const auto is_meant = [&](const JobFact& fact) {
    return fact.name.size() >= name.size() && ::strncasecmp(fact.name.data(), name.data(), name.size()) == 0;
  };
  const auto* found = std::find_if(std::begin(all_job_facts), std::end(all_job_facts), is_meant);
  return name.empty() || found == std::end(all_job_facts) ? nullptr : found;
}

std::string job_fact(std::string_view name, const nlohmann::json& job) {
  const auto of = find_job_fact(name)->of;
  return of == nullptr ? "" : of(job);
}

std::string node_list_of(const nlohmann::json& job) {
  if (auto machines = text_of(job, "machines"); !machines.empty()) return machines;
  if (text_of(job, "state") == "PENDING") return {};
  const auto nodes = nodes_given(job);
  return nodes.empty() ? text_of(job, "host") : nodes;
}

std::string nodes_given(const nlohmann::json& job) {
  return nodes_in(text_of(job, "where"), text_of(job, "host"));
}

std::string slurm_state_of(const nlohmann::json& job) {
  const bool missed_deadline = text_of(job, "reason_code") == "deadline_missed";
  return std::string(slurm_state(text_of(job, "state"), missed_deadline, flag_of(job, "host_is_final")));
}

std::string exit_code_and_signal(const nlohmann::json& end) {
  const auto signal = number_of(end, "signal");
  return whole(signal > 0 ? 0 : number_of(end, "exit_code")) + ":" + whole(signal);
}

std::string clock_time(double seconds) {
  const auto all = static_cast<std::int64_t>(std::max(0.0, seconds));
  const auto two = [](std::int64_t number) { return std::to_string(100 + number).substr(1); };
  return (all >= 86'400 ? std::to_string(all / 86'400) + "-" : "") + two(all / 3'600 % 24) + ":" + two(all / 60 % 60) +
         ":" + two(all % 60);
}

Error invalid_job(Error error) {
  if (error.kind == ErrorKind::not_found)
    error.text = "slurm_load_jobs error: Invalid job id specified (" + error.text + ")";
  return error;
}

}  // namespace hansa::client
