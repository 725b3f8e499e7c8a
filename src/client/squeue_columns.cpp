#include "src/client/squeue_columns.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <nlohmann/json.hpp>

#include "src/client/aliases.hpp"
#include "src/client/formats.hpp"
#include "src/client/host_list.hpp"
#include "src/client/job_facts.hpp"
#include "src/client/job_list.hpp"
#include "src/client/job_numbers.hpp"
#include "src/client/json_read.hpp"
#include "src/client/times.hpp"

namespace hansa::client {
namespace {

constexpr FormatName names[] = {
    {'i', "JOBID", "jobarrayid"},
    {'A', "JOBID", "jobid"},
    {'F', "ARRAY_JOB_ID", "arrayjobid"},
    {'K', "ARRAY_TASK_ID", "arraytaskid"},
    {'P', "PARTITION", "partition"},
    {'j', "NAME", "name"},
    {'u', "USER", "username"},
    {'U', "USER", "userid"},
    {'a', "ACCOUNT", "account"},
    {'q', "QOS", "qos"},
    {'t', "ST", "statecompact"},
    {'T', "STATE", "state"},
    {'M', "TIME", "timeused"},
    {'l', "TIME_LIMIT", "timelimit"},
    {'L', "TIME_LEFT", "timeleft"},
    {'D', "NODES", "numnodes"},
    {'C', "CPUS", "numcpus"},
    {'c', "MIN_CPUS", "mincpus"},
    {'m', "MIN_MEMORY", "minmemory"},
    {'b', "TRES_PER_NODE", "tres-per-node"},
    {'N', "NODELIST", "nodelist"},
    {'R', "NODELIST(REASON)", "reasonlist"},
    {'r', "REASON", "reason"},
    {'B', "EXEC_HOST", "batchhost"},
    {'V', "SUBMIT_TIME", "submittime"},
    {'S', "START_TIME", "starttime"},
    {'e', "END_TIME", "endtime"},
    {'h', "OVER_SUBSCRIBE", "oversubscribe"},
    {'p', "PRIORITY", "priority"},
    {'Q', "PRIORITY", "prioritylong"},
    {'E', "DEPENDENCY", "dependency"},
    {'k', "COMMENT", "comment"},
    {'o', "COMMAND", "command"},
    {'Z', "WORK_DIR", "workdir"},
    {'v', "RESERVATION", "reservation"},
    {'f', "FEATURES", "feature"},
    {'g', "GROUP", "groupname"},
    {'Y', "SCHEDNODES", "schednodes"},
    {'d', "MIN_TMP_DISK", "mintmpdisk"},
    {'G', "GROUP", "groupid"},
    {'H', "SOCKETS_PER_NODE", "sockets"},
    {'I', "CORES_PER_SOCKET", "cores"},
    {'J', "THREADS_PER_CORE", "threads"},
    {'n', "REQ_NODES", "reqnodes"},
    {'O', "CONTIGUOUS", "contiguous"},
    {'w', "WCKEY", "wckey"},
    {'W', "LICENSES", "licenses"},
    {'x', "EXC_NODES", "excnodes"},
    {'X', "CORE_SPEC", "corespec"},
    {'y', "NICE", "nice"},
    {'z', "S:C:T", "sct"},
    {'!', "TRES_ALLOC", "tres-alloc"},
    {'>', "STDOUT", "stdout"},
    {'<', "STDERR", "stderr"},
    {'@', "CLUSTER", "cluster"},
    {'#', "EXIT_CODE", "exit_code"},
    {'^', "RESTART_COUNT", "restartcnt"},
    {'~', "ELIGIBLE_TIME", "eligibletime"},
    {'b', "TRES_PER_NODE", "gres"},
    {'!', "TRES_ALLOC", "tres"},
    {'h', "OVER_SUBSCRIBE", "shared"},
};

// The rest of those in squeue(1), of which Hansa keeps no record.
constexpr std::string_view other_names =
    " accruetime admin_comment allocnodes allocsid associd batchflag boardspernode burstbuffer burstbufferstate "
    "clusterfeature container containerid cpufreq cpus-per-task cpus-per-tres cpuspertask cronjob deadline delayboot "
    "derivedec hetjobid hetjobidset hetjoboffset lastschedeval maxcpus maxnodes mcslabel mem-per-tres mintime network "
    "nodes ntperboard ntpercore ntpernode ntpersocket numtasks origin originraw pendingtime preempttime prefer profile "
    "reboot reqswitch requeue resizetime resvport selectjobinfo siblingsactive siblingsactiveraw siblingsviable "
    "siblingsviableraw sperboard stdin system_comment tres-bind tres-freq tres-per-job tres-per-socket tres-per-task "
    "wait4switch ";

constexpr std::string_view not_here = "N/A";

// "2026-03-01T16:34:56"
std::string with_t(std::string time) {
  std::replace(time.begin(), time.end(), ' ', 'T');
  return time;
}

std::string slurm_time_text(const std::string& utc) {
  return with_t(show_time(utc, std::string(not_here)));
}

bool waits(const nlohmann::json& job) {
  return text_of(job, "state") == "PENDING";
}

std::string nodes_of_job(const nlohmann::json& job) {
  const auto host = text_of(job, "host");
  const auto where = text_of(job, "where");
  return waits(job) || host.empty() ? "" : host + (where.empty() ? "" : ":" + where);
}

std::string reason_of_job(const nlohmann::json& job) {
  const auto reason = text_of(job, "reason");
  if (reason.empty()) return "None";
  return reason == "Held" ? "JobHeldUser" : reason;
}

// Of "3", "3-5", "node7" or "node[1-3]".
std::uint64_t nodes_in(std::string_view item) {
  if (const auto bracket = item.find('['); bracket != std::string_view::npos) {
    std::uint64_t count = 0;
    for (const auto& range : split(item.substr(bracket + 1, item.rfind(']') - bracket - 1), ','))
      count += nodes_in(range);
    return count;
  }
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  const auto* const end = item.data() + item.size();
  const auto from = std::from_chars(item.data(), end, first);
  if (from.ec != std::errc{} || from.ptr == end || *from.ptr != '-') return 1;
  const auto to = std::from_chars(from.ptr + 1, end, last);
  return to.ec == std::errc{} && to.ptr == end && last >= first ? last - first + 1 : 1;
}

// What the job has, once it has nodes: one that asked for tasks alone may have got several.
std::uint64_t node_count(const nlohmann::json& job, std::uint64_t asked) {
  const auto where = text_of(job, "where");
  const auto bracket = where.find('[');
  if (waits(job) || bracket == std::string::npos || !where.ends_with(']')) return asked;
  const auto list = std::string_view(where).substr(bracket + 1, where.size() - bracket - 2);
  std::uint64_t count = 0;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t at = 0; at <= list.size(); ++at) {
    if (at < list.size() && list[at] == '[') ++depth;
    if (at < list.size() && list[at] == ']') --depth;
    if (at < list.size() && (list[at] != ',' || depth > 0)) continue;
    count += nodes_in(list.substr(begin, at - begin));
    begin = at + 1;
  }
  return count;
}

std::string memory_text(double bytes, bool converts) {
  const auto mib = static_cast<std::uint64_t>(bytes / (1 << 20));
  if (mib == 0) return "0";
  return converts && mib % 1024 == 0 ? std::to_string(mib / 1024) + "G" : std::to_string(mib) + "M";
}

// What the job asks for.
std::string asked(char letter, const nlohmann::json& job, bool converts) {
  const auto& request = job.contains("request") ? job["request"] : job;
  const auto nodes = static_cast<std::uint64_t>(number_of(request, "nodes"));
  const auto cores = static_cast<std::uint64_t>(number_of(request, "cores_per_node"));
  const auto accelerators = static_cast<std::uint64_t>(number_of(request, "accelerators_per_node"));
  if (letter == 'D') return std::to_string(node_count(job, nodes));
  if (letter == 'C') return std::to_string(nodes * cores);
  if (letter == 'c') return std::to_string(cores);
  if (letter == 'm') return memory_text(number_of(request, "memory_bytes_per_node"), converts);
  if (letter == 'h') return flag_of(request, "exclusive") ? "NO" : "OK";
  return accelerators > 0 ? "gres/gpu:" + std::to_string(accelerators) : std::string(not_here);
}

// Of a job that runs, when its time limit will end it.
std::string end_of(const nlohmann::json& job) {
  const auto ended = text_of(job, "ended");
  const auto started = parse_utc(text_of(job, "started"));
  if (!ended.empty() || !started) return slurm_time_text(ended);
  return with_t(show_time(*started + number_of(job, "time_limit_s")));
}

std::string submitted_with(char letter, const nlohmann::json& job) {
  constexpr std::pair<char, const char*> facts[] = {
      {'a', "Account"},    {'q', "QOS"},       {'k', "Comment"}, {'o', "Command"}, {'Z', "WorkDir"},
      {'E', "Dependency"}, {'!', "AllocTRES"}, {'>', "StdOut"},  {'<', "StdErr"},  {'@', "Cluster"},
      {'#', "ExitCode"},   {'^', "Restarts"},  {'~', "Eligible"}};
  const auto* known =
      std::find_if(std::begin(facts), std::end(facts), [&](const auto& fact) { return fact.first == letter; });
  const auto text = known == std::end(facts) ? "" : job_fact(known->second, job);
  return text.empty() ? std::string(not_here) : text;
}

// "7", or of what waits in an array "8-20%4".
std::string tasks_in_line(const nlohmann::json& job) {
  const auto tasks = text_of(job, text_of(job, "task").empty() ? "array_waiting" : "task");
  return tasks.empty() ? std::string(not_here) : tasks;
}

std::string start_of(const nlohmann::json& job) {
  return slurm_time_text(text_of(job, waits(job) ? "expected_start" : "started"));
}

}  // namespace

std::span<const FormatName> squeue_names() {
  return names;
}

Result<LineFormat> parse_squeue_fields(std::string_view list) {
  return parse_long_format(list, names, other_names);
}

std::string squeue_value(char letter, const nlohmann::json& job, bool converts) {
  const auto limit = number_of(job, "time_limit_s");
  switch (letter) {
    case 'i':
      return slurm_shown_id(job);
    case 'A':
      return slurm_job_id(job);
    case 'F':
      return slurm_array_job_id(job);
    case 'K':
      return tasks_in_line(job);
    case 'P':
      return pool_of(job);
    case 'j':
      return text_of(job, "name");
    case 'u':
    case 'U':
      return text_of(job, "user");
    case 't':
      return std::string(compact_state(text_of(job, "state")));
    case 'T':
      return text_of(job, "state");
    case 'M':
      return format_elapsed(run_seconds(job));
    case 'l':
      return format_elapsed(limit);
    case 'L':
      return format_elapsed(std::max(0.0, limit - run_seconds(job)));
    case 'D':
    case 'C':
    case 'c':
    case 'm':
    case 'h':
    case 'b':
      return asked(letter, job, converts);
    case 'N':
      return nodes_of_job(job);
    case 'R':
      return waits(job) ? "(" + reason_of_job(job) + ")" : nodes_of_job(job);
    case 'r':
      return reason_of_job(job);
    case 'B':
      return waits(job) || text_of(job, "host").empty() ? std::string(not_here)
                                                        : text_of(job, "host") + ":" + first_node(job);
    case 'V':
      return slurm_time_text(text_of(job, "submitted"));
    case 'S':
      return start_of(job);
    case 'e':
      return end_of(job);
    case 'p':
    case 'Q':
      return "1";
    default:
      return submitted_with(letter, job);
  }
}

double run_seconds(const nlohmann::json& job) {
  if (has_run(job)) return number_of(job["outcome"], "elapsed_s");
  const auto started = parse_utc(text_of(job, "started"));
  return started ? std::max(0.0, static_cast<double>(std::time(nullptr)) - *started) : 0;
}

std::string strict_squeue_value(char letter, const nlohmann::json& job, bool converts) {
  if (letter == 'N' || (letter == 'R' && !waits(job))) return node_list_of(job);
  if (letter == 'B') {
    const auto hosts = expand_host_list(node_list_of(job));
    return hosts && !hosts->empty() ? hosts->front() : "n/a";
  }
  if (letter == 't') return std::string(compact_state(slurm_state_of(job)));
  return letter == 'T' ? slurm_state_of(job) : squeue_value(letter, job, converts);
}

}  // namespace hansa::client
