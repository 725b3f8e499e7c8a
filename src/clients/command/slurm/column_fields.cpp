#include "src/clients/command/slurm/column_fields.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "src/base/text/split.hpp"

namespace hansa::client {
namespace {

// A column that is in several rows reads the fields of them all.
struct FieldsOfColumns {
  std::string_view columns;  // each between blanks
  std::string_view fields;
};

constexpr std::string_view state_fields = "state,reason_code,host_is_final";
constexpr std::string_view reason_fields = "state,reason,reason_code";
constexpr std::string_view node_fields = "state,host,where,machines";
constexpr std::string_view node_count_fields = "state,host,where,request.nodes";
constexpr std::string_view core_count_fields = "request.nodes_max,request.cores_per_node,submission.options";
constexpr std::string_view run_time_fields = "started,outcome.started,outcome.elapsed_s";
constexpr std::string_view account_fields = "cost.budget,submission.account";

constexpr FieldsOfColumns squeue_fields[] = {
    {" JobID JobArrayID ArrayJobID ArrayTaskID ", "array_waiting"},
    {" Name ", "name"},
    {" UserName UserID GroupName GroupID ", "user"},
    {" Partition ", "where,request.pools"},
    {" State StateCompact ", state_fields},
    {" Reason ReasonList Priority PriorityLong ", reason_fields},
    {" NodeList Nodes BatchHost ReasonList ", node_fields},
    {" NumNodes NumCPUs ", node_count_fields},
    {" NumCPUs ", core_count_fields},
    {" MinCpus ", "request.cores_per_node"},
    {" MinMemory ", "request.memory_bytes_per_node,submission.options"},
    {" tres-per-node Gres ", "request.accelerators_per_node"},
    {" TimeUsed TimeLeft ", run_time_fields},
    {" TimeLimit TimeLeft EndTime ", "time_limit_s"},
    {" SubmitTime EligibleTime AccrueTime PendingTime ", "submitted"},
    {" StartTime ", "state,started,expected_start"},
    {" EndTime PendingTime ", "started,ended"},
    {" Account ", account_fields},
    {" QOS ", "submission.qos"},
    {" Comment ", "submission.comment"},
    {" Command ", "submission.command"},
    {" Dependency ", "submission.dependency"},
    {" WorkDir ", "submission.folder"},
    {" Cluster Origin AllocNodes ", "origin"},
    {" exit_code ", "outcome.exit_code,outcome.signal"},
};

constexpr FieldsOfColumns sacct_fields[] = {
    {" JobID JobIDRaw ", "array_waiting"},
    {" JobName ", "name"},
    {" User UID Group GID ", "user"},
    {" Partition ", "where,request.pools"},
    {" State ", state_fields},
    {" Reason Priority ", reason_fields},
    {" NodeList ", node_fields},
    {" NNodes AllocNodes ReqNodes NCPUS AllocCPUS ReqCPUS CPUTime CPUTimeRAW ", node_count_fields},
    {" NCPUS AllocCPUS ReqCPUS CPUTime CPUTimeRAW ", core_count_fields},
    {" Elapsed ElapsedRaw CPUTime CPUTimeRAW ", run_time_fields},
    {" TotalCPU ", "outcome.cpu_s"},
    {" Timelimit TimelimitRaw ", "time_limit_s"},
    {" Submit Eligible ", "submitted"},
    {" Start ", "state,started,expected_start"},
    {" End ", "ended"},
    {" ExitCode ", "outcome.exit_code,outcome.signal"},
    {" DerivedExitCode ", "outcome.worst_step"},
    {" Account ", account_fields},
    {" QOS ", "submission.qos"},
    {" Comment ", "submission.comment"},
    {" WorkDir ", "submission.folder"},
    {" Cluster ", "origin"},
    {" Cost Currency ", "cost"},
};

std::string fields_in(std::span<const FieldsOfColumns> table, const std::vector<std::string_view>& columns,
                      std::string_view further) {
  auto fields = split(further, ',');
  for (const auto column : columns) {
    const auto count_before = fields.size();
    for (const auto& row : table) {
      if (row.columns.contains(" " + std::string(column) + " "))
        std::ranges::copy(split(row.fields, ','), std::back_inserter(fields));
    }
    if (fields.size() == count_before) return "all";
  }
  std::string list;
  for (const auto& field : std::set(fields.begin(), fields.end())) list += (list.empty() ? "" : ",") + field;
  return list;
}

}  // namespace

std::string fields_of_squeue(const std::vector<std::string_view>& columns, std::string_view further) {
  return fields_in(squeue_fields, columns, further);
}

std::string fields_of_sacct(const std::vector<std::string_view>& columns, std::string_view further) {
  return fields_in(sacct_fields, columns, further);
}

}  // namespace hansa::client
