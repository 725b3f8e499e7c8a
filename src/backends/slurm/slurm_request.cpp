#include "src/backends/slurm/slurm_request.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>

#include "src/backends/slurm/slurm_text.hpp"

namespace hansa {
namespace {

std::uint64_t rounded_up(std::uint64_t whole, std::uint64_t parts) {
  return (whole + parts - 1) / std::max<std::uint64_t>(1, parts);
}

class ResourceOptions {
 public:
  ResourceOptions(const StartRun& run, const SlurmPool& pool, const PassedOptions& passed)
      : request_(run.request->resources),
        share_(run.allocation.per_node),
        pool_(pool),
        passed_(passed),
        nodes_(std::max<std::size_t>(1, run.allocation.nodes.size())),
        most_(std::max<std::uint64_t>(nodes_, run.may_grow ? nodes_wanted(request_) : 0)),
        cores_(std::max(1u, share_.cores)),
        tasks_(std::max(passed.tasks_on(nodes_), nodes_)) {}

  std::vector<std::string> all() && {
    if (leaves_nodes_open()) {
      if (request_.spread.nodes_max > 0) add_nodes();
      add_parts();
    } else {
      add_nodes();
      if (request_.exclusive) words_.emplace_back("--exclusive");
      add_cores(add_tasks());
      add_memory();
    }
    add_gres(!add_gpus());
    return std::move(words_);
  }

 private:
  void add(const std::string& option, std::uint64_t count, const char* unit = "") {
    words_.push_back("--" + option + "=" + std::to_string(count) + unit);
  }

  void add_nodes() {
    add("nodes", nodes_);
    if (most_ > nodes_) words_.back() += "-" + std::to_string(most_);
  }

  bool repeat(const std::string& option, std::uint64_t times, std::uint64_t room, const char* unit = "") {
    const auto count = passed_.count(option);
    if (count == 0 || times == 0 || count * times > room) return false;
    add(option, count, unit);
    return true;
  }

  // If a job asked for tasks rather than nodes and needs several nodes, Slurm distributes them as for its own users.
  bool leaves_nodes_open() const {
    return request_.spread.parts > 0 && nodes_ > request_.nodes && request_.per_node.accelerators == 0 &&
           !request_.exclusive;
  }

  void add_parts() {
    const auto cores = std::uint64_t{request_.per_node.cores} * request_.nodes;
    const auto memory_mib = request_.per_node.memory_mib;
    const auto each = std::max<std::uint64_t>(1, rounded_up(cores, request_.spread.parts));
    add("ntasks", request_.spread.parts);
    if (each > 1 || passed_.has("cpus-per-task")) add("cpus-per-task", each);
    if (request_.whole_memory) return add("mem", 0);
    if (memory_mib == 0 && share_.memory_mib >= cores_) return add("mem-per-cpu", share_.memory_mib / cores_, "M");
    if (memory_mib == 0) return;
    if (request_.spread.memory) return add("mem-per-cpu", rounded_up(memory_mib * request_.nodes, cores), "M");
    add("mem", memory_mib, "M");
  }

  // Adds the options for tasks. Returns the number of tasks on one node for which Slurm allocates cores.
  std::uint64_t add_tasks() {
    const bool shares_cores = passed_.overcommit;
    if (shares_cores) words_.emplace_back("--overcommit");
    if (!shares_cores && rounded_up(tasks_, nodes_) > cores_) tasks_ = nodes_;
    if (!passed_.tasks_implied && !(passed_.tasks_by_node && most_ > nodes_)) add("ntasks", tasks_);
    const bool counts_one = shares_cores || (tasks_ == 1 && !passed_.tasks_implied);
    const auto each = std::max<std::uint64_t>(1, passed_.count("cpus-per-task"));
    const bool is_named = repeat("ntasks-per-node", each, counts_one ? UINT64_MAX : cores_);
    if (!is_named) repeat("ntasks-per-gpu", gpus_on_node() * nodes_, tasks_);
    if (counts_one) return 1;
    return std::max(rounded_up(tasks_, nodes_), is_named ? passed_.count("ntasks-per-node") : 0);
  }

  // An exclusive job needs no --mincpus, except in a mixed partition: there only its size selects the right nodes.
  void add_cores(std::uint64_t tasks_on_node) {
    auto asked = tasks_on_node;
    if (!passed_.cores_implied && repeat("cpus-per-task", tasks_on_node, cores_)) {
      asked *= passed_.count("cpus-per-task");
    } else if (repeat("cpus-per-gpu", gpus_on_node(), cores_)) {
      asked = std::max(asked, gpus_on_node() * passed_.count("cpus-per-gpu"));
    } else if (!request_.exclusive && !passed_.has("mincpus") && cores_ / tasks_on_node > 1) {
      add("cpus-per-task", cores_ / tasks_on_node);
      asked *= cores_ / tasks_on_node;
    }
    if (asked < cores_ && (!request_.exclusive || pool_.mixed)) add("mincpus", cores_);
  }

  void add_memory() {
    if (repeat("mem-per-cpu", cores_, share_.memory_mib, "M")) return;
    if (repeat("mem-per-gpu", gpus_on_node(), share_.memory_mib, "M")) return;
    const auto asked = std::min(request_.per_node.memory_mib, share_.memory_mib);
    if (request_.exclusive && asked > 0) return add("mem", asked, "M");
    if ((request_.exclusive || request_.whole_memory) && !pool_.mixed) return add("mem", 0);
    if (share_.memory_mib > 0) add("mem", share_.memory_mib, "M");
  }

  // Slurm's --gpus options apply only to the GRES "gpu", so other accelerators count as 0 here.
  std::uint64_t gpus_on_node() const { return pool_.gres.starts_with("gpu") ? share_.accelerators : 0; }

  bool names_model_alone(const std::string& option) const {
    const auto value = passed_.text(option);
    return !value.contains(':') && value.find_first_not_of("0123456789") != std::string::npos;
  }

  std::uint64_t gpus_asked_by(const std::string& option) const {
    const auto count = names_model_alone(option) ? 1 : passed_.count(option);
    if (option == "gpus-per-task") return count * tasks_;
    if (option == "gpus-per-socket") return count * passed_.count("sockets-per-node") * nodes_;
    return option == "gpus" ? count : count * nodes_;
  }

  // A model that begins with a digit, such as "910b", always gets a count, because Slurm would read it as one.
  std::string gpu_value(const std::string& option, const std::string& model) const {
    const bool is_alone = names_model_alone(option);
    if (is_alone && !model.empty() && std::isalpha(static_cast<unsigned char>(model.front())) != 0) return model;
    return (model.empty() ? "" : model + ":") + std::to_string(is_alone ? 1 : passed_.count(option));
  }

  // Adds the user's own GPU options that match the allocation, with this Slurm's name for the model. True if any did.
  bool add_gpus() {
    const auto colon = pool_.gres.find(':');
    const bool needs_model = colon != std::string::npos && (pool_.mixed || !request_.models.empty());
    const auto model = needs_model ? pool_.gres.substr(colon + 1) : "";
    const auto before = words_.size();
    for (const std::string option : gpu_options) {
      const auto asked = gpus_asked_by(option), given = gpus_on_node() * nodes_;
      if (asked == 0 || asked > given || (asked + nodes_ <= given && !request_.exclusive)) continue;
      if (option == "gpus-per-task" && passed_.tasks_implied) add("ntasks", tasks_);
      words_.push_back("--" + option + "=" + gpu_value(option, model));
    }
    return words_.size() > before;
  }

  // An exclusive job gets all accelerators of its nodes anyway, but its steps see only as many as it asked for.
  std::uint32_t accelerators_to_ask() const {
    const bool as_asked = request_.exclusive && !pool_.mixed && request_.per_node.accelerators > 0;
    return as_asked ? std::min(request_.per_node.accelerators, share_.accelerators) : share_.accelerators;
  }

  // Joins the accelerators and the user's other GRES into one --gres, because sbatch heeds only the last one.
  void add_gres(bool with_accelerators) {
    auto list = with_accelerators && accelerators_to_ask() > 0 ? gres_of(pool_, accelerators_to_ask()) : "";
    std::istringstream items(passed_.text("gres"));
    for (std::string item; std::getline(items, item, ',');) {
      if (slurm::count_accelerators(item) == 0 && !item.empty()) list += (list.empty() ? "" : ",") + item;
    }
    if (!list.empty()) words_.push_back("--gres=" + list);
  }

  const ResourceRequest& request_;
  const NodeResources& share_;
  const SlurmPool& pool_;
  const PassedOptions& passed_;
  std::uint64_t nodes_, most_, cores_, tasks_;
  std::vector<std::string> words_;
};

}  // namespace

std::vector<std::string> resource_options(const StartRun& run, const SlurmPool& pool, const PassedOptions& passed) {
  return ResourceOptions(run, pool, passed).all();
}

std::string gres_of(const SlurmPool& pool, std::uint32_t accelerators) {
  return (pool.gres.empty() ? "gpu" : pool.gres) + ":" + std::to_string(accelerators);
}

}  // namespace hansa
