// Jobs from a table with a header: CSV, or what sacct printed.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <cmath>

#include "hansa/types/gres.hpp"
#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/simulator/replay/readers.hpp"
#include "src/simulator/replay/times.hpp"

namespace hansa::replay {
namespace {

using Column = Records::Column;

Column submit_column(Records& table) {
  return table.column(
      {"submit_s", "Submit", "submit_time", "submitted", "submitted_time", "submission_time", "提交时间"});
}

bool has_digits(const std::string& text) {
  return text.find_first_of("0123456789") != std::string::npos;
}

// "7.batch" is a job step. "7_2.0" is one only in sacct's output, since other programs write the job id 7 as 7.0.
bool is_step(const std::string& id, bool is_of_sacct) {
  const auto point = id.find('.');
  const auto step = point == std::string::npos ? "" : id.substr(point + 1);
  return step == "batch" || step == "extern" || step == "interactive" ||
         (is_of_sacct && number_in(step.substr(0, step.find('+'))));
}

// Returns the amount of a TRES item: GiB for "mem=62.50G", and a count for "cpu=2K".
double tres_amount(std::string_view item) {
  const bool is_memory = item.starts_with("mem=");
  item.remove_prefix(item.find('=') + 1);
  const auto power = item.empty() ? 0 : static_cast<int>(std::string_view("KMGTP").find(item.back()) + 1);
  if (power > 0) item.remove_suffix(1);
  return std::ldexp(number_in(item).value_or(-1), 10 * (!is_memory ? power : power > 0 ? power - 3 : -1));
}

class JobColumns {
 public:
  explicit JobColumns(Records& table);

  bool is_of_a_step() const { return !in_seconds_ && is_step(table_.text(id_), id_ == sacct_id_); }
  bool never_ran() const;
  TraceJob read(std::size_t number);
  void finish(const std::vector<TraceJob>& jobs, Notes& notes) const;

 private:
  double count(Column column) const { return table_.number(column, trace_count_max); }
  double length(Column column) const { return length_in(table_, column, trace_seconds_max); }
  double read_resources(Column column, TraceJob& job);
  void read_wishes(TraceJob& job) const;

  Records& table_;
  Column submit_ = submit_column(table_), in_seconds_ = table_.column({"submit_s"});
  Column start_ = table_.column({"Start", "start_time", "start_s", "开始时间"});
  Column end_ = table_.column({"End", "end_time", "end_s", "结束时间"});
  Column run_ = table_.column(
      {"run_s", "ElapsedRaw", "Elapsed", "elapsed_s", "run_time", "run_time_s", "duration", "duration_s", "运行时长"});
  Column tres_ = table_.column({"AllocTRES", "ReqTRES"});
  Column gres_ = table_.column({"AllocGRES"}), gres_per_node_ = table_.column({"ReqGRES", "GRES"});
  Column gpus_ = table_.column(
      {"gpus", "gpu", "ngpus", "num_gpus", "num_gpu", "gpu_num", "gpu_count", "accelerators", "npus", "卡数", "GPU数"});
  Column cpus_ =
      table_.column({"cpus", "AllocCPUS", "NCPUS", "ReqCPUS", "cpu", "cores", "num_cpus", "cpu_num", "核数"});
  Column id_ = table_.column({"job", "JobID", "JobIDRaw", "id", "作业号"});
  Column sacct_id_ = table_.column({"JobID", "JobIDRaw"});
  Column site_ = table_.column({"site", "Cluster", "站点", "集群"});
  Column user_ = table_.column({"user", "user_name", "user_id", "UID", "用户"});
  Column name_ = table_.column({"name", "JobName", "作业名"});
  Column limit_ = table_.column({"limit_s", "Timelimit", "time_limit_s"}), minutes_ = table_.column({"TimelimitRaw"});
  Column nodes_ = table_.column({"nodes", "NNodes", "AllocNodes", "num_nodes", "node_num", "节点数"});
  Column memory_ = table_.column({"mem_gb", "memory_gb"});
  Column model_ = table_.column({"model"}), models_ = table_.column({"models"});
  Column wish_ = table_.column({"wish", "prefer"}), max_cost_ = table_.column({"max_cost"});
  Column deadline_in_ = table_.column({"deadline_s"}), deadline_at_ = table_.column({"deadline"});
  Column region_ = table_.column({"region"}), within_ = table_.column({"within_ms"});
  Column input_ = table_.column({"input_gb"}), output_ = table_.column({"output_gb"});
  Column image_ = table_.column({"image"}), image_size_ = table_.column({"image_gb"});
  Column dataset_ = table_.column({"dataset"}), dataset_size_ = table_.column({"dataset_gb"});
  std::set<std::string> other_gres_;
};

JobColumns::JobColumns(Records& table) : table_(table) {
  const auto need = [&](bool is_there, const std::string& called) {
    if (!is_there) table.fail(tr("the column {} is missing{}", called, tr(how_to_get_jobs)));
  };
  need(submit_.has_value(), tr("submit_s or Submit"));
  need(run_ || (start_ && end_), tr("run_s or Elapsed"));
  need(tres_ || gres_ || gres_per_node_ || gpus_ || cpus_, tr("gpus, cpus or AllocTRES"));
  table.column({"State"});  // marks the column as used: every job that ran counts, however it ended
  if (table.separator() == '|' || table.separator() == ' ') table.allow_free_text(name_);
}

bool JobColumns::never_ran() const {
  if (table_.size() <= std::max({submit_, run_, tres_, gpus_}).value_or(0))
    table_.fail(tr("this line has too few columns"));
  return !in_seconds_ && ((start_ && !has_digits(table_.text(start_))) || (tres_ && table_.text(tres_).empty()) ||
                          (!run_ && !has_digits(table_.text(end_))));
}

// Reads "cpu=8,gres/gpu:a100=2,gres/gpu=2,mem=62.50G,node=1" or "gpu:a100:2". Returns the number of accelerators. A
// count without a model is the total of all models.
double JobColumns::read_resources(Column column, TraceJob& job) {
  const auto cell = table_.text(column);
  if (cell.ends_with('+')) table_.fail(column, tr("whole: sacct cut it off; add --parsable2"));
  double untyped = 0, typed = 0;
  for (auto item : slurm::split_items(cell)) {
    const auto key = item.substr(0, item.find('='));
    auto* field = key == "cpu" ? &job.cpus : key == "node" ? &job.nodes : key == "mem" ? &job.memory_gb : nullptr;
    const bool is_gres = item.starts_with("gres/") || item.starts_with("gres:");
    const auto gres = slurm::parse_gres(is_gres ? (key == item ? item : key).substr(5) : item);
    // Older Slurm releases print 7696487, their internal id for "gpu".
    const bool is_accelerator = slurm::is_accelerator(in_lower_case(gres.name)) || gres.name == "7696487";
    if (field == nullptr && !is_accelerator) {
      if ((is_gres || column != tres_) && !gres.name.empty() && other_gres_.size() < 10) other_gres_.emplace(gres.name);
      continue;
    }
    const auto amount = key == item && field == nullptr ? gres.count : tres_amount(item);
    if (amount < 0 || amount > trace_count_max) table_.fail(column, tr("a list as in cpu=8,mem=64G,gres/gpu=2"));
    const bool has_model = !gres.type.empty() || (key != item && key.find(':', 5) != std::string_view::npos);
    if (field != nullptr) *field = std::max(*field, amount);
    if (field == nullptr) (has_model ? typed : untyped) += amount;
    if (job.model.empty()) job.model = gres.type;
  }
  return std::max(untyped, typed);
}

void JobColumns::read_wishes(TraceJob& job) const {
  if (const auto word = table_.text(wish_); !word.empty()) {
    job.wish = wish_called(word);
    if (!job.wish) table_.fail(wish_, tr("one of {}", fmt::to_string(fmt::join(wish_words, ", "))));
  }
  if (!table_.text(deadline_in_).empty()) job.deadline_s = length(deadline_in_);
  if (!table_.text(deadline_at_).empty()) {
    job.deadline_s = moment_in(table_, deadline_at_).unix_s - job.submit_s;
    if (job.deadline_s <= 0 || job.deadline_s > trace_seconds_max)
      table_.fail(deadline_at_, tr("a time after the submission; for a length of time call the column deadline_s"));
  }
  if (job.deadline_s > 0 && job.wish != Wish::greenest && job.wish != Wish::local) job.wish = Wish::patient;
  job.max_cost = table_.number(max_cost_, 1e12);
  job.region = table_.text(region_);
  job.within_ms = table_.number(within_, rtt_ms_max);
  job.models = split(table_.text(models_), ',');
}

TraceJob JobColumns::read(std::size_t number) {
  TraceJob job{.id = id_ ? table_.text(id_) : std::to_string(number),
               .site = table_.text(site_),
               .user = table_.text(user_),
               .name = table_.text(name_),
               .model = table_.text(model_)};
  const auto submitted = moment_in(table_, submit_);
  job.submit_s = submitted.unix_s;
  job.is_local_time = submitted.is_local;
  job.run_s = run_ ? length(run_) : moment_in(table_, end_).unix_s - moment_in(table_, start_).unix_s;
  if (has_digits(table_.text(minutes_))) job.limit_s = 60 * table_.number(minutes_, trace_seconds_max / 60);
  if (has_digits(table_.text(limit_))) job.limit_s = length(limit_);
  job.nodes = count(nodes_);
  job.cpus = count(cpus_);
  job.memory_gb = count(memory_);
  job.gpus = std::max({count(gpus_), read_resources(tres_, job), read_resources(gres_, job)});
  if (job.gpus == 0)
    job.gpus = std::min(read_resources(gres_per_node_, job) * std::max(1.0, job.nodes), trace_count_max);
  job.input_gb = count(input_);
  job.output_gb = count(output_);
  job.image = {table_.text(image_), count(image_size_)};
  job.dataset = {table_.text(dataset_), count(dataset_size_)};
  read_wishes(job);
  return job;
}

void JobColumns::finish(const std::vector<TraceJob>& jobs, Notes& notes) const {
  // A spreadsheet counts days from 1900, so 30,000 to 60,000 are the years 1982 to 2064.
  const auto is_day_number = [](const TraceJob& job) { return job.submit_s > 30'000 && job.submit_s < 60'000; };
  if (!in_seconds_ && !jobs.empty() && std::all_of(jobs.begin(), jobs.end(), is_day_number))
    throw BadInput(
        tr("{}: the dates of submission look like a spreadsheet's day numbers; format them as 2026-01-31 15:04:05, or "
           "call the column submit_s if they are seconds",
           table_.name()));
  table_.note_unused_columns(notes);
  if (!other_gres_.empty())
    notes.push_back(fmt::format("{}: not counted as accelerators: {}", table_.name(), fmt::join(other_gres_, ", ")));
}

}  // namespace

bool find_job_header(Records& table) {
  return table.skip_to([](Records& line) {
    line.take_as_header();
    return submit_column(line) && line.size() > 2;
  });
}

std::vector<TraceJob> jobs_by_header(Records& table, Notes& notes) {
  JobColumns columns(table);
  std::vector<TraceJob> jobs;
  std::size_t steps = 0, idle = 0;
  while (table.next()) {
    if (columns.is_of_a_step()) {
      ++steps;
    } else if (columns.never_ran()) {
      ++idle;
    } else {
      jobs.push_back(columns.read(jobs.size() + 1));
    }
  }
  if (steps + idle > 0) {
    const auto left_out = fmt::format("left out {} job steps (ids as in 7.0) and {} jobs that never ran", steps, idle);
    if (jobs.empty()) throw BadInput(tr("{} has no job that ran: {}", table.name(), left_out));
    notes.push_back(table.name() + ": " + left_out);
  }
  columns.finish(jobs, notes);
  return jobs;
}

}  // namespace hansa::replay
