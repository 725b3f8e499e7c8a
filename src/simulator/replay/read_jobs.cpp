// Detects the format of a job trace, and reads the Standard Workload Format (SWF) and the output of `hansa history`.
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/simulator/replay/readers.hpp"

namespace hansa::replay {
namespace {

// The Standard Workload Format of the Parallel Workloads Archive: 18 numbers, -1 for unknown.
std::vector<TraceJob> jobs_of_swf(Records& table) {
  const auto is_known = [&](std::size_t column) { return number_in(table.text(column)) != -1; };
  const auto field = [&](std::size_t column, double most) { return is_known(column) ? table.number(column, most) : 0; };
  std::vector<TraceJob> jobs;
  do {
    if (table.size() < 18)
      table.fail(tr("a trace without a header must have the 18 fields of SWF{}", tr(how_to_get_jobs)));
    if (!is_known(3)) continue;
    TraceJob job{.id = table.text(0), .user = is_known(11) ? table.text(11) : "", .name = table.text(13)};
    for (auto& c : job.name) c = static_cast<char>('a' + (c & 15));  // run-time estimates ignore digits in names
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
  if (!history.contains("jobs"))
    throw BadInput(tr("{} is cut short, or not what hansa history --json prints", file.name));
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
    for (const auto& model : list_of(request, "models")) {
      if (model.is_string()) jobs.back().models.push_back(model.get<std::string>());
    }
  }
  return jobs;
}

bool is_swf(Records& line) {
  return line.size() >= 18 && number_in(line.text(0));
}

}  // namespace

std::vector<TraceJob> read_jobs(const TextFile& file, Notes& notes) {
  std::vector<TraceJob> jobs;
  if (file.first_mark() == '{') {
    jobs = jobs_of_history(file);
  } else if (Records table(file); table.next()) {
    const bool has_header = !is_swf(table) && find_job_header(table);
    if (!has_header && (table.skip_to(is_swf) || number_in(table.text(0)))) {
      jobs = jobs_of_swf(table);
    } else {
      if (!has_header) table.take_as_header();
      jobs = jobs_by_header(table, notes);
    }
  }
  if (jobs.empty()) throw BadInput(tr("{} has no job that ran{}", file.name, tr(how_to_get_jobs)));
  for (auto& job : jobs) job.run_s = std::clamp(job.run_s, 0.0, trace_seconds_max);
  return jobs;
}

}  // namespace hansa::replay
