// Jobs from CSV, from sacct, from SWF and from hansa history.
#include <algorithm>

#include "src/client/text/json_read.hpp"
#include "src/client/text/times.hpp"
#include "src/job_description/formats.hpp"
#include "src/replay/trace.hpp"

namespace hansa::replay {
namespace {

using Column = Records::Column;

constexpr const char* how_to_get_jobs =
    "; write the columns site,job,submit_s,run_s,gpus,cpus, or use: sacct --allusers --allocations --parsable2 "
    "--starttime now-30days --format JobID,User,Submit,Elapsed,Timelimit,AllocTRES,JobName";

Column needed(const Records& table, std::initializer_list<std::string_view> names, const std::string& called) {
  const auto column = table.column(names);
  if (!column) table.fail("the column " + called + " is missing" + how_to_get_jobs);
  return column;
}

double moment_in(const Records& table, Column column) {
  if (table.text(column).empty()) table.fail(column, "a time");
  const auto moment = client::parse_utc(table.text(column));
  return moment ? *moment : table.number(column, 1e10);
}

double length_in(const Records& table, Column column) {
  const auto text = table.text(column);
  if (text.empty()) table.fail(column, "a length of time");
  if (text.find(':') == std::string::npos) return table.number(column, trace_seconds_max);
  if (text.find_first_not_of("0:") == std::string::npos) return 0;
  const auto length = client::parse_time(text);
  if (!length) table.fail(column, "a length of time, as in 1-02:00:00");
  return static_cast<double>(*length);
}

bool has_digits(const std::string& text) {
  return text.find_first_of("0123456789") != std::string::npos;
}

// "cpu=8,gres/gpu:a100=2,gres/gpu=2,mem=62.50G,node=1"
void read_tres(const Records& table, Column column, TraceJob& job) {
  for (const auto& item : client::split(table.text(column), ',')) {
    const auto name = item.substr(0, item.find('='));
    const bool is_gpu = name == "gres/gpu" || name.starts_with("gres/gpu:");
    auto* field = is_gpu           ? &job.gpus
                  : name == "cpu"  ? &job.cpus
                  : name == "node" ? &job.nodes
                  : name == "mem"  ? &job.memory_gb
                                   : nullptr;
    if (field == nullptr) continue;
    auto value = item.substr(item.find('=') + 1);
    const auto power = std::string_view("KMGTP").find(item.back()) + 1;
    if (power > 0) value.pop_back();
    const auto exponent = name == "mem" ? (power > 0 ? static_cast<int>(power) - 3 : -1) : static_cast<int>(power);
    const auto amount = std::ldexp(number_in(value).value_or(-1), 10 * exponent);
    if (amount < 0 || amount > trace_count_max) table.fail(column, "a list as in cpu=8,mem=64G,gres/gpu=2");
    *field = std::max(*field, amount);
  }
}

std::vector<TraceJob> jobs_by_header(Records& table) {
  table.find_header({"submit_s", "Submit"});
  const auto submit = needed(table, {"submit_s", "Submit"}, "submit_s or Submit");
  const auto start = table.column({"Start"}), end = table.column({"End"}),
             run = table.column({"run_s", "ElapsedRaw", "Elapsed"});
  if (!run && (!start || !end)) needed(table, {}, "run_s or Elapsed");
  const auto tres = table.column({"AllocTRES", "ReqTRES"}), gpus = table.column({"gpus"}),
             cpus = table.column({"cpus", "AllocCPUS", "NCPUS", "ReqCPUS"});
  if (!tres && !gpus && !cpus) needed(table, {}, "gpus, cpus or AllocTRES");
  const auto id = table.column({"job", "JobID", "JobIDRaw"}), site = table.column({"site", "Cluster"});
  const auto user = table.column({"user"}), name = table.column({"name", "JobName"});
  const auto limit = table.column({"limit_s", "Timelimit"}), minutes = table.column({"TimelimitRaw"});
  const auto nodes = table.column({"nodes", "NNodes", "AllocNodes"}), memory = table.column({"mem_gb"});
  const bool is_sacct = !table.column({"submit_s"});
  std::vector<TraceJob> jobs;
  while (table.next()) {
    if (table.size() <= std::max({submit, run, tres, gpus}).value_or(0)) table.fail("this line has too few columns");
    const bool never_ran = (start && !has_digits(table.text(start))) || (tres && table.text(tres).empty());
    if (is_sacct &&
        (never_ran || table.text(id).find('.') != std::string::npos || (!run && !has_digits(table.text(end)))))
      continue;
    TraceJob job{.id = id ? table.text(id) : std::to_string(jobs.size() + 1),
                 .site = table.text(site),
                 .user = table.text(user),
                 .name = table.text(name)};
    job.submit_s = moment_in(table, submit);
    job.run_s = run ? length_in(table, run) : moment_in(table, end) - moment_in(table, start);
    if (has_digits(table.text(minutes))) job.limit_s = 60 * table.number(minutes, trace_seconds_max / 60);
    if (has_digits(table.text(limit))) job.limit_s = length_in(table, limit);
    job.nodes = table.number(nodes, trace_count_max);
    job.gpus = table.number(gpus, trace_count_max);
    job.cpus = table.number(cpus, trace_count_max);
    job.memory_gb = table.number(memory, trace_count_max);
    read_tres(table, tres, job);
    jobs.push_back(std::move(job));
  }
  return jobs;
}

// The Standard Workload Format of the Parallel Workloads Archive: 18 numbers, -1 for unknown.
std::vector<TraceJob> jobs_of_swf(Records& table) {
  const auto is_known = [&](std::size_t column) { return number_in(table.text(column)) != -1; };
  const auto field = [&](std::size_t column, double most) { return is_known(column) ? table.number(column, most) : 0; };
  std::vector<TraceJob> jobs;
  do {
    if (table.size() < 18)
      table.fail(std::string("a trace without a header must have the 18 fields of SWF") + how_to_get_jobs);
    if (!is_known(3)) continue;
    TraceJob job{.id = table.text(0), .user = is_known(11) ? table.text(11) : "", .name = table.text(13)};
    for (auto& c : job.name) c = static_cast<char>('a' + (c & 15));  // digits make no kind of job
    job.submit_s = field(1, 1e10);
    job.run_s = field(3, trace_seconds_max);
    job.limit_s = field(8, trace_seconds_max);
    job.cpus = field(is_known(4) ? 4 : 7, trace_count_max);
    jobs.push_back(std::move(job));
  } while (table.next());
  return jobs;
}

std::vector<TraceJob> jobs_of_history(const TextFile& file) {
  using namespace client;
  auto history = nlohmann::json::parse(file.text, nullptr, false);
  if (!history.contains("jobs")) throw BadInput(file.name + " is cut short, or not what hansa history --json prints");
  std::vector<TraceJob> jobs;
  for (const auto& job : history["jobs"]) {
    const auto submitted = parse_utc(text_of(job, "submitted"));
    if (!submitted || text_of(job, "started").empty()) continue;
    const auto request = object_of(job, "request");
    const auto nodes = std::clamp(number_of(request, "nodes"), 1.0, trace_count_max);
    const auto of_all = [&](const char* field, double unit) {
      return std::clamp(nodes * number_of(request, field) / unit, 0.0, trace_count_max);
    };
    jobs.push_back({text_of(job, "id"), text_of(job, "origin"), text_of(job, "user"), text_of(job, "name"), *submitted,
                    number_of(object_of(job, "outcome"), "elapsed_s"), number_of(job, "time_limit_s"), nodes,
                    of_all("accelerators_per_node", 1), of_all("cores_per_node", 1),
                    of_all("memory_bytes_per_node", 1 << 30)});
  }
  return jobs;
}

}  // namespace

std::vector<TraceJob> read_jobs(const TextFile& file) {
  std::vector<TraceJob> jobs;
  if (file.first_mark() == '{') {
    jobs = jobs_of_history(file);
  } else if (Records table(file); table.next()) {
    jobs = number_in(table.text(0)) ? jobs_of_swf(table) : jobs_by_header(table);
  }
  if (jobs.empty()) throw BadInput(file.name + " has no job that ran" + how_to_get_jobs);
  for (auto& job : jobs) job.run_s = std::clamp(job.run_s, 0.0, trace_seconds_max);
  return jobs;
}

}  // namespace hansa::replay
