#include "src/backends/slurm/slurm_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <map>

#include "hansa/types/gres.hpp"
#include "hansa/types/host_list.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa::slurm {
namespace {

template <class Number>
Number number(std::string_view text) {
  Number value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

void read_node_gres(std::string_view text, Node& node) {
  for (const auto item : split_items(text)) {
    const auto gres = parse_gres(item);
    if (!is_accelerator(gres.name) || gres.count <= node.accelerators) continue;
    node.accelerators = gres.count;
    node.gres = std::string(gres.name) + (gres.type.empty() ? "" : ":" + std::string(gres.type));
  }
}

std::vector<std::string> strings(const std::vector<std::string_view>& views) {
  return {views.begin(), views.end()};
}

}  // namespace

// --- Small forms ----------------------------------------------------------------------------------------------------

std::vector<std::string_view> lines_of(std::string_view text) {
  auto lines = trimmed_cells(text, '\n');
  std::erase_if(lines, [](std::string_view line) { return line.empty(); });
  return lines;
}

std::string_view base_state(std::string_view state) {
  return state.substr(0, state.find_first_of("+ "));
}

std::vector<std::string> hosts_in(std::string_view list) {
  if (list == "(null)" || list == "N/A") return {};
  auto hosts = expand_host_list(list);
  return hosts ? std::move(*hosts) : std::vector<std::string>();
}

std::optional<std::int64_t> parse_utc(std::string_view time) {
  std::tm parts{};
  const std::string text(time);
  const char* end = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (end == nullptr) return std::nullopt;
  return ::timegm(&parts);
}

std::int64_t parse_span_s(std::string_view text) {
  const auto dash = text.find('-');
  const auto days = dash == text.npos ? 0 : number<std::uint32_t>(text.substr(0, dash));
  std::uint32_t span = 0;
  for (const auto part : trimmed_cells(text.substr(dash == text.npos ? 0 : dash + 1), ':'))
    span = span * 60 + number<std::uint32_t>(part);
  return std::int64_t{std::min(days, 36'500u)} * 86'400 + span;
}

std::uint64_t parse_memory_mib(std::string_view text) {
  char* end = nullptr;
  const std::string copy(text);
  const double value = std::strtod(copy.c_str(), &end);
  if (end == copy.c_str() || !(value >= 0)) return 0;
  const double factor = *end == 'K'   ? 1.0 / 1024
                        : *end == 'G' ? 1024.0
                        : *end == 'T' ? 1024.0 * 1024
                        : *end == 'P' ? 1024.0 * 1024 * 1024
                                      : 1.0;
  constexpr double memory_mib_max = 1e15;  // beyond what any node has, and within what the number can be
  return static_cast<std::uint64_t>(std::ceil(std::min(value * factor, memory_mib_max)));
}

// The count without a model is that of all models together.
std::uint32_t count_accelerators(std::string_view tres) {
  std::uint32_t untyped = 0, typed = 0;
  for (auto item : split_items(tres)) {
    item = trimmed(item);
    if (item.starts_with("gres:") || item.starts_with("gres/")) item.remove_prefix(5);
    const auto gres = parse_gres(item);
    if (!is_accelerator(gres.name)) continue;
    (gres.type.empty() ? untyped : typed) += gres.count;
  }
  return untyped > 0 ? untyped : typed;
}

std::optional<std::uint64_t> parse_submitted(std::string_view text) {
  const auto lines = lines_of(text);
  if (lines.empty()) return std::nullopt;
  const auto id = number<std::uint64_t>(lines.back());
  return id > 0 ? std::optional(id) : std::nullopt;
}

std::optional<std::int64_t> parse_test_only(std::string_view text) {
  constexpr std::string_view mark = "to start at ";
  const auto at = text.find(mark);
  return at == text.npos ? std::nullopt : parse_utc(text.substr(at + mark.size(), 19));
}

std::optional<std::int64_t> parse_up_since(std::string_view text) {
  const auto value = text.find('=', std::min(text.find("BOOT_TIME"), text.size()));
  return value == text.npos ? std::nullopt : parse_utc(trimmed(text.substr(value + 1, 20)));
}

// --- squeue ---------------------------------------------------------------------------------------------------------

// Width 0: neither padded nor cut. Columns that belong together share a cell.
std::string job_columns(bool with_exclusive) {
  return "JobID:0|,State:0|,Partition:0|,NumNodes:0|,NumCPUs:0|,StartTime:0|,EndTime:0;,PreemptTime:0;,TimeUsed:0|,"
         "MinMemory:0;,OverSubscribe:0;,ReqNodes:0;,Reservation:0;,"
         "ArrayTaskID:0;,NumTasks:0;,cpus-per-tres:0;,tres-per-task:0" +
         std::string(with_exclusive ? ";,Exclusive:0|," : "|,") +
         "tres-alloc:0|,tres-per-node:0|,tres-per-job:0|,NodeList:0|,Reason:0|,Name:0|,Feature:0|";
}

// The text is "slurm 26.05.3", or "slurm-wlm 22.05.8" on Debian. A login over ssh may print other lines first.
bool has_exclusive_column(std::string_view version) {
  return std::ranges::any_of(lines_of(version), [](std::string_view line) {
    return line.starts_with("slurm") && number<int>(line.substr(line.find(' ') + 1)) >= 26;
  });
}

JobPhase Job::phase() const {
  const auto base = base_state(state);
  if (is_one_of(base,
                {"PENDING", "REQUEUED", "REQUEUE_HOLD", "REQUEUE_FED", "EXPEDITING", "SPECIAL_EXIT", "RESV_DEL_HOLD"}))
    return JobPhase::waiting;
  if (is_one_of(base, {"COMPLETED", "CANCELLED", "FAILED", "TIMEOUT", "NODE_FAIL", "PREEMPTED", "BOOT_FAIL", "DEADLINE",
                       "OUT_OF_MEMORY", "REVOKED", "LAUNCH_FAILED", "RECONFIG_FAIL"}))
    return JobPhase::over;
  return JobPhase::on_nodes;
}

// "1,4,7-20:2", or "N/A". Of "1-9%3" only the first is sure to start.
static std::uint32_t count_array_tasks(std::string_view text) {
  if (text.find('%') != text.npos) return 1;
  std::uint64_t count = 0;
  for (const auto range : trimmed_cells(text, ',')) {
    const auto after = [&](char sign) {
      const auto at = range.find(sign);
      return at == range.npos ? 0 : number<std::uint32_t>(range.substr(at + 1));
    };
    const auto first = number<std::uint32_t>(range);
    count += (std::max(first, after('-')) - first) / std::max(1u, after(':')) + 1;
  }
  return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(count, 1, INT32_MAX));
}

// While a job waits, its sums lack what it asks for by the task or by the GPU.
static void read_job_wishes(const std::vector<std::string_view>& in, Job& job) {
  auto wishes = trimmed_cells(in[7], ';');
  wishes.resize(9);
  // Before Slurm 26.05, OverSubscribe=NO marks an exclusive job. Later versions print NO for ordinary jobs too.
  job.is_exclusive = wishes[8].empty() ? wishes[1] == "NO" : is_one_of(wishes[8], {"NODE", "TOPO"});
  if (!wishes[2].empty()) job.wanted_nodes = hosts_in(wishes[2]);
  job.has_reservation = !is_one_of(wishes[3], {"", "(null)"});
  job.array_tasks = count_array_tasks(wishes[4]);
  const auto tasks = std::max(job.node_count, number<std::uint32_t>(wishes[5]));
  job.accelerators = std::max(job.accelerators, tasks * count_accelerators(wishes[7]));
  job.cpus = std::max(job.cpus, job.accelerators * count_accelerators(wishes[6]));
  if (in.size() == 16 && in[14] != "(null)") job.features = in[14];
  for (const auto tres : {in[9], in[10], wishes[7]}) {
    for (auto item : split_items(tres)) {
      if (item.starts_with("gres:") || item.starts_with("gres/")) item.remove_prefix(5);
      if (const auto gres = parse_gres(item); is_accelerator(gres.name) && !gres.type.empty()) job.model = gres.type;
    }
  }
}

static Job read_job(const std::vector<std::string_view>& in) {
  Job job;
  job.id = number<std::uint64_t>(in[0]);
  job.state = in[1];
  job.partition = in[2];
  job.node_count = number<std::uint32_t>(in[3]);
  job.cpus = number<std::uint32_t>(in[4]);
  job.start_s = parse_utc(in[5]).value_or(0);
  job.end_s = parse_utc(in[6]).value_or(0);
  if (const auto times = trimmed_cells(in[6], ';'); times.size() == 3) {
    job.preempted_s = parse_utc(times[1]).value_or(0);
    if (times[2].find(':') != std::string_view::npos) job.used_s = parse_span_s(times[2]);
  }
  job.nodes = hosts_in(in[11]);
  if (!job.nodes.empty()) job.node_count = static_cast<std::uint32_t>(job.nodes.size());
  job.reason = in[12];
  job.name = in[13];
  for (const auto item : split_items(in[8])) {
    if (trimmed(item).starts_with("mem=")) job.memory_mib = parse_memory_mib(trimmed(item).substr(4));
  }
  job.accelerators = count_accelerators(in[8]);
  if (job.accelerators == 0) job.accelerators = count_accelerators(in[9]) * std::max(1u, job.node_count);
  if (job.accelerators == 0) job.accelerators = count_accelerators(in[10]);
  if (job.state == "PENDING") read_job_wishes(in, job);
  return job;
}

std::vector<Job> parse_jobs(std::string_view text) {
  constexpr std::size_t columns = 14;
  std::vector<Job> jobs;
  for (const auto line : lines_of(text)) {
    const auto fields = trimmed_cells(line, '|');
    if (fields.size() < columns) continue;
    auto job = read_job(fields);
    if (job.id > 0) jobs.push_back(std::move(job));
  }
  return jobs;
}

std::string step_columns() {
  return "StepID:0|,NumTasks:0|,NumCPUs:0|,StartTime:0|,Nodes:0|,StepName:0|";
}

RunSteps parse_steps(std::string_view text) {
  constexpr std::size_t columns = 6;
  RunSteps steps;
  for (const auto line : lines_of(text)) {
    const auto in = trimmed_cells(line, '|');
    const auto step = in[0].substr(in[0].find('.') + 1);
    if (in.size() < columns || step.empty() || step.find_first_not_of("0123456789") != step.npos) continue;
    steps.push_back({.number = number<std::uint32_t>(step),
                     .name = shown_as_utf8(in[5]),
                     .nodes = shown_as_utf8(in[4]),
                     .tasks = number<std::uint32_t>(in[1]),
                     .cores = number<std::uint32_t>(in[2]),
                     .started = WallTime{parse_utc(in[3]).value_or(0) * 1'000}});
  }
  return steps;
}

std::string accounted_step_columns() {
  return "JobIDRaw,End,State,ExitCode,TotalCPU,MaxRSS,AllocCPUS";
}

// ExitCode is "3:0", and TotalCPU below an hour "01:02.345".
static StepEnd read_accounted_end(const std::vector<std::string_view>& in) {
  const bool lacked_memory = base_state(in[2]) == "OUT_OF_MEMORY";
  const auto exit = trimmed_cells(in[3], ':'), cpu = trimmed_cells(in[4], '.');
  const auto signal = lacked_memory ? SIGKILL : number<std::uint8_t>(exit.back());
  return {.at = WallTime{parse_utc(in[1]).value_or(0) * 1'000},
          .code = signal > 0 ? 128 + signal : number<std::uint8_t>(exit.front()),
          .signal = signal,
          .out_of_memory = lacked_memory,
          .cpu = std::chrono::seconds(parse_span_s(cpu.front())) +
                 std::chrono::milliseconds(cpu.size() > 1 ? number<std::uint16_t>(cpu.back()) : 0),
          .memory_peak_kib = std::max<std::uint64_t>(1, number<std::uint64_t>(in[5]))};
}

bool read_accounted_steps(std::string_view text, RunSteps& steps) {
  constexpr std::size_t columns = 7;
  std::size_t found = 0;
  for (const auto line : lines_of(text)) {
    const auto in = trimmed_cells(line, '|');
    if (in.size() < columns || !parse_utc(in[1])) continue;
    const auto is_meant = [&](const RunStep& step) { return in[0].ends_with("." + std::to_string(step.number)); };
    const auto step = std::find_if(steps.begin(), steps.end(), is_meant);
    if (step == steps.end()) continue;
    step->end = read_accounted_end(in);
    step->cores = number<std::uint32_t>(in[6]);
    ++found;
  }
  return found >= steps.size();
}

// --- sinfo ----------------------------------------------------------------------------------------------------------

std::string node_columns() {
  return "NodeList:0|,Partition:0|,StateLong:0|,CPUs:0|,Memory:0|,Gres:0|,Features:0|,DefaultTime:0|,Available:0|,"
         "CPUsState:0|,AllocMem:0|,GresUsed:0|,Time:0|,Size:0";
}

// Marks behind a state: * does not answer; ~ # ! % powered down or up; $ reserved for maintenance; @ ^ reboots; a last
// + says that some of its jobs are just ending.
bool Node::usable(bool is_reservation_known) const {
  if (state.find_first_of(is_reservation_known ? "*@^" : "*$@^") != state.npos) return false;
  auto plain = std::string_view(state).substr(0, state.find_first_of("~#!%-$"));
  if (plain.ends_with('+')) plain.remove_suffix(1);
  for (const auto word : trimmed_cells(plain, '+')) {
    std::string lower(word);
    std::transform(lower.begin(), lower.end(), lower.begin(), [](unsigned char c) { return std::tolower(c); });
    const bool known = is_one_of(
        lower, {"idle", "mixed", "mix", "allocated", "alloc", "completing", "comp", "planned", "plnd", "powered_down",
                "powering_up", "powering_down", "cloud", "dynamic_norm", "power_up", "power_down", "npc", "perfctrs"});
    if (!known && !(is_reservation_known && is_one_of(lower, {"reserved", "resv", "maint"}))) return false;
  }
  return true;
}

// The line's name is a list of hosts, and its cores in use are their sum.
static void add_each_of_line(Node node, std::vector<Node>& nodes) {
  constexpr std::size_t nodes_max = 1'000'000;
  auto names = nodes.size() < nodes_max ? hosts_in(node.name) : std::vector<std::string>();
  if (names.empty()) return;
  node.cpus_used /= static_cast<std::uint32_t>(names.size());
  node.cpus_used_are_mean = names.size() > 1 && node.cpus_used < node.cpus;
  for (auto& name : names) {
    node.name = std::move(name);
    nodes.push_back(node);
  }
}

// Of the sizes of jobs: "1-infinite", "1-4", "1-2K" for 2,048, or "2" where the least is the most.
static std::uint32_t most_nodes_in(std::string_view sizes) {
  const auto most = sizes.substr(sizes.find('-') + 1);
  const auto count = number<std::uint32_t>(most);
  if (most == std::to_string(count) + "K") return count * 1'024;
  return most == std::to_string(count) ? count : 0;
}

std::vector<Node> parse_nodes(std::string_view text) {
  std::vector<Node> nodes;
  for (const auto line : lines_of(text)) {
    const auto in = trimmed_cells(line, '|');
    if (in.size() < 7) continue;
    Node node{.name = std::string(in[0]), .partition = std::string(in[1]), .state = std::string(in[2])};
    node.cpus = number<std::uint32_t>(in[3]);
    node.memory_mib = number<std::uint64_t>(in[4]);
    read_node_gres(in[5], node);
    if (in[6] != "(null)") node.features = strings(trimmed_cells(in[6], ','));
    if (in.size() > 7) node.time_limit_usual_s = parse_span_s(in[7]);
    node.partition_is_default = node.partition.ends_with('*');
    if (node.partition_is_default) node.partition.pop_back();
    if (in.size() > 11) {
      node.partition_state = in[8];
      node.cpus_used = number<std::uint32_t>(in[9]);  // "3/61/0/64"
      node.memory_used_mib = number<std::uint64_t>(in[10]);
      node.accelerators_used = count_accelerators(in[11]);
    }
    if (in.size() > 13) {
      node.time_limit_max_s = parse_span_s(in[12]);
      node.nodes_max = most_nodes_in(in[13]);
    }
    add_each_of_line(std::move(node), nodes);
  }
  return nodes;
}

// --- scontrol -------------------------------------------------------------------------------------------------------

// Of the first "Name=value" in a line: free text comes last.
std::string_view value_in(std::string_view line, std::string_view name) {
  for (auto at = line.find(name); at != line.npos; at = line.find(name, at + 1)) {
    if (at > 0 && line[at - 1] != ' ') continue;
    const auto value = line.substr(at + name.size());
    return value.substr(0, value.find(' '));
  }
  return {};
}

void subtract_specialized(std::string_view text, std::vector<Node>& nodes) {
  std::map<std::string_view, std::string_view> lines;
  for (const auto line : lines_of(text)) lines[value_in(line, "NodeName=")] = line;
  for (auto& node : nodes) {
    const auto line = lines[node.name];
    const auto count = [&](std::string_view name) { return number<std::uint32_t>(value_in(line, name)); };
    const auto list = std::string(value_in(line, "CPUSpecList="));
    // Before 22.05 there is no CPUEfctv.
    const auto kept = list.empty() ? count("CoreSpecCount=") * count("ThreadsPerCore=")
                                   : static_cast<std::uint32_t>(hosts_in("[" + list + "]").size());
    node.cpus = count("CPUEfctv=") > 0 ? count("CPUEfctv=") : node.cpus - std::min(kept, node.cpus);
    node.memory_mib -= std::min<std::uint64_t>(count("MemSpecLimit="), node.memory_mib);
  }
}

std::vector<Reservation> parse_reservations(std::string_view text) {
  std::vector<Reservation> reservations;
  for (const auto line : lines_of(text)) {
    const auto start = parse_utc(value_in(line, "StartTime=")), end = parse_utc(value_in(line, "EndTime="));
    if (!start || !end) continue;
    const auto flags = value_in(line, "Flags=");
    reservations.push_back({.name = std::string(value_in(line, "ReservationName=")),
                            .nodes = hosts_in(value_in(line, "Nodes=")),
                            .cpus = number<std::uint32_t>(value_in(line, "TRES=cpu=")),
                            .start_s = *start,
                            .end_s = *end,
                            .is_active = value_in(line, "State=") == "ACTIVE",
                            .is_flexible = flags.find("FLEX") != flags.npos || flags.find("ANY_NODES") != flags.npos});
  }
  return reservations;
}

// --- sacct ----------------------------------------------------------------------------------------------------------

WaivedLimits parse_waived_limits(std::string_view flags) {
  return {.time = flags.find("PartitionTimeLimit") != flags.npos,
          .nodes = flags.find("PartitionMaxNodes") != flags.npos};
}

std::vector<Accounted> parse_accounted(std::string_view text) {
  std::vector<Accounted> jobs;
  const auto lines = lines_of(text);
  if (lines.empty()) return jobs;
  const auto names = trimmed_cells(lines.front(), '|');
  const auto column = [&](std::initializer_list<std::string_view> words) {
    const auto found = std::find_if(names.begin(), names.end(), [&](auto name) { return is_one_of(name, words); });
    return static_cast<std::size_t>(found - names.begin());
  };
  const auto id = column({"JobIDRaw", "JobID"}), name = column({"JobName", "Name"}),
             state = column({"State", "JobState"}), start = column({"Start"}), end = column({"End"});
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto fields = trimmed_cells(lines[i], '|');
    if (std::max({id, name, state}) >= fields.size()) continue;
    const auto time = [&](std::size_t at) { return at < fields.size() ? parse_utc(fields[at]).value_or(0) : 0; };
    jobs.push_back({.id = number<std::uint64_t>(fields[id]),
                    .name = std::string(fields[name]),
                    .state = std::string(base_state(fields[state])),
                    .start_s = time(start),
                    .end_s = time(end)});
  }
  return jobs;
}

std::string parse_mpi_default(std::string_view configuration) {
  for (const auto line : lines_of(configuration)) {
    const auto sides = trimmed_cells(line, '=');
    if (sides.front() == "MpiDefault" && !parse_mpi_plugins(std::string(sides.back())).empty())
      return std::string(sides.back());
  }
  return {};
}

std::set<std::string> parse_mpi_plugins(const std::string& listed) {
  std::set<std::string> plugins;
  for (auto& word : split_at_any(listed, " \t\r\n,")) {
    if (word == "pmi2" || word == "pmix" || word.starts_with("pmix_v") || word == "cray_shasta")
      plugins.insert(std::move(word));
  }
  return plugins;
}

}  // namespace hansa::slurm
