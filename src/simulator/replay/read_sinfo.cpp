// Reads a site from sinfo's output. A line's figures are per node, and a node is listed in each of its partitions.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>

#include "hansa/types/gres.hpp"
#include "hansa/types/host_list.hpp"
#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/simulator/replay/readers.hpp"

namespace hansa::replay {
namespace {

constexpr std::size_t named_nodes_max = 5'000'000;  // in all lines together

class SinfoLines {
 public:
  explicit SinfoLines(Records& table);

  // Returns a pool of those nodes of the current line that no earlier line named.
  Pool read();
  void finish(Notes& notes) const;

 private:
  double sum_of_states(Records::Column column) const;
  double cores(double nodes) const;
  void read_gres(Pool& pool);
  double count_new(const std::vector<std::string>& hosts);
  void refuse_overlap(const Pool& pool);

  Records& table_;
  Records::Column names_ = table_.column({"NODELIST", "HOSTNAMES", "NODE_ADDR"});
  Records::Column nodes_ = table_.column({"NODES"}), node_states_ = table_.column({"NODES(A/I/O/T)"});
  Records::Column cpus_ = table_.column({"CPUS"}), cpu_states_ = table_.column({"CPUS(A/I/O/T)"});
  Records::Column layout_ = table_.column({"S:C:T"}), memory_ = table_.column({"MEMORY"});
  Records::Column gres_ = table_.column({"GRES"}), partition_ = table_.column({"PARTITION"});
  std::map<std::string, std::string> partition_of_;  // by node name, or by kind of node if the table has no names
  std::set<std::string> other_gres_;
  std::string cut_gres_;  // a GRES cell that sinfo cut off, so that models may be missing
  std::size_t named_ = 0;
  bool has_least_values_ = false;
};

SinfoLines::SinfoLines(Records& table) : table_(table) {
  if (!cpus_ && !cpu_states_ && !layout_) table.fail(tr("the column {} is missing{}", "CPUS", tr(how_to_get_sites)));
  if (!nodes_ && !node_states_ && !names_) table.fail(tr("the column {} is missing{}", "NODES", tr(how_to_get_sites)));
  table.allow_free_text(table.column({"REASON"}));
}

double SinfoLines::sum_of_states(Records::Column column) const {
  const auto parts = split(table_.text(column), '/');
  const auto total = parts.size() == 4 ? number_in(parts.back()).value_or(-1) : -1;
  if (total < 0 || total > 1e9) table_.fail(column, tr("four counts, as in 2/6/0/8"));
  return total;
}

double SinfoLines::cores(double nodes) const {
  if (cpus_) return table_.number(cpus_, 1e6);
  if (cpu_states_) return std::min(sum_of_states(cpu_states_) / std::max(1.0, nodes), 1e6);
  double product = 1;
  const auto parts = split(table_.text(layout_), ':');
  for (const auto& part : parts) product *= std::max(0.0, number_in(part.substr(0, part.find('+'))).value_or(0));
  if (parts.size() != 3 || !(product >= 1 && product <= 1e6)) table_.fail(layout_, tr("three counts, as in 2:16:1"));
  return product;
}

// Reads a cell such as "gpu:a100:4(S:0,1),shard:8".
void SinfoLines::read_gres(Pool& pool) {
  const auto cell = table_.text(gres_);
  if (cell.ends_with(',') || std::ranges::count(cell, '(') > std::ranges::count(cell, ')')) cut_gres_ = cell;
  double count = 0;
  for (const auto item : slurm::split_items(cell)) {
    const auto gres = slurm::parse_gres(item);
    if (!slurm::is_accelerator(in_lower_case(gres.name))) {
      if (!gres.name.empty() && gres.name != "N/A" && other_gres_.size() < 10) other_gres_.emplace(gres.name);
      continue;
    }
    count += gres.count;
    if (!gres.has_count || count > node_gpus_max)
      table_.fail(gres_, tr("whole, with a count of at most 1024: sinfo may have cut it off{}", tr(how_to_get_sites)));
    if (pool.model.empty()) pool.model = gres.type.empty() ? gres.name : gres.type;
  }
  pool.per_node.accelerators = static_cast<std::uint32_t>(count);
}

double SinfoLines::count_new(const std::vector<std::string>& hosts) {
  if ((named_ += hosts.size()) > named_nodes_max) table_.fail(tr("the lines name more than 5 million nodes"));
  double count = 0;
  for (const auto& host : hosts) {
    const auto [known, is_new] = partition_of_.try_emplace(host, table_.text(partition_));
    if (!is_new && partition_ && table_.separator() == ' ' && known->second == table_.text(partition_))
      table_.fail(
          tr("'{}' stands twice in one partition: sinfo may have cut its name off{}", host, tr(how_to_get_sites)));
    count += is_new;
  }
  return count;
}

// Without node names, equal nodes in two partitions may be the same machines. Refuse them, or they would count twice.
void SinfoLines::refuse_overlap(const Pool& pool) {
  const auto partition = table_.text(partition_);
  const auto kind = fmt::format("{} {}", pool.per_node.accelerators, pool.model);
  const auto size = fmt::format("{} {} {}", kind, pool.per_node.cores, pool.per_node.memory_mib);
  const bool is_mixed = table_.text(cpus_).ends_with('+') || table_.text(memory_).ends_with('+');
  partition_of_.try_emplace(kind, partition);
  for (const auto& key : {size, kind + "+", is_mixed ? kind : size}) {
    const auto other = partition_of_.find(key);
    if (other != partition_of_.end() && other->second != partition)
      table_.fail(tr("the partitions {} and {} may share nodes, and no column names them{}", other->second, partition,
                     tr(how_to_get_sites)));
  }
  partition_of_.try_emplace(is_mixed ? kind + "+" : size, partition);
}

Pool SinfoLines::read() {
  const auto hosts = expand_host_list(table_.text(names_));
  const double named = hosts ? static_cast<double>(hosts->size()) : 0;
  const bool has_count = !table_.text(nodes_).empty();
  const auto stated = has_count      ? table_.number(nodes_, pool_nodes_max)
                      : node_states_ ? sum_of_states(node_states_)
                                     : named;
  // A node list that sinfo cut off matters only if the table has partitions, since a node may then be listed twice.
  const bool is_whole = hosts && named == stated;
  if (names_ && !is_whole && stated != 0 && partition_)
    table_.fail(names_,
                tr("a list of {} nodes: sinfo may have cut it off{}", fmt::to_string(stated), tr(how_to_get_sites)));
  if (!has_count && !node_states_ && !names_) table_.fail(nodes_, tr("a count of nodes"));
  if (!has_count && !node_states_ && named == 0)
    table_.fail(names_, tr("a list as in gpu[01-08]: sinfo may have cut it off{}", tr(how_to_get_sites)));
  Pool pool{.per_node = {.cores = static_cast<std::uint32_t>(cores(stated)),
                         .memory_mib = static_cast<std::uint64_t>(table_.number(memory_, 1e9))}};
  read_gres(pool);
  has_least_values_ |= table_.text(cpus_).ends_with('+') || table_.text(memory_).ends_with('+');
  if (!names_ && stated > 0) refuse_overlap(pool);
  pool.nodes = static_cast<std::uint32_t>(std::min(is_whole ? count_new(*hosts) : stated, pool_nodes_max));
  return pool;
}

void SinfoLines::finish(Notes& notes) const {
  const auto note = [&](const std::string& text) { notes.push_back(table_.name() + ": " + text); };
  if (!gres_) note("it has no column GRES, so its nodes have no accelerators");
  if (!cut_gres_.empty())
    note(fmt::format("sinfo cut off the GRES '{}', so accelerators may be missing{}", cut_gres_, tr(how_to_get_sites)));
  if (has_least_values_) note("where a value ends in +, all nodes of that line count with the least value");
  if (!other_gres_.empty()) note(fmt::format("not counted as accelerators: {}", fmt::join(other_gres_, ", ")));
}

}  // namespace

void sites_of_sinfo(Records& table, const std::string& site, Trace& trace) {
  SinfoLines lines(table);
  while (table.next()) add_pool(trace.sites, site, lines.read());
  lines.finish(trace.notes);
}

}  // namespace hansa::replay
