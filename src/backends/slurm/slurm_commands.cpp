#include "src/backends/slurm/slurm_commands.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <sstream>

#include "hansa/types/option_texts.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/slurm/slurm_request.hpp"
#include "src/backends/slurm/slurm_text.hpp"
#include "src/node/run/batch_environment.hpp"
#include "src/node/shim/batch_script.hpp"

namespace hansa {
namespace {

constexpr std::string_view name_mark = "hansa-";

// What a user may add for Slurm alone. The others would change whose job it is, how much it takes, where its output
// goes, when it starts, or what it runs.
constexpr std::array<std::string_view, 25> passed_options{
    "constraint",   "contiguous", "core-spec",        "cores-per-socket",  "cpu-freq",
    "distribution", "exclude",    "exclusive",        "gpu-bind",          "gpu-freq",
    "gres-flags",   "hint",       "licenses",         "mem-bind",          "nodelist",
    "prefer",       "network",    "sockets-per-node", "switches",          "threads-per-core",
    "thread-spec",  "tmp",        "ntasks-per-core",  "ntasks-per-socket", "profile"};

// sbatch takes a list of nodes with a slash for the name of a file here, and would read it with the daemon's rights.
// Only a flag may be empty: any other option would take the next word for its value, which may be the operator's.
bool may_be_passed(const std::string& option, const std::string& value) {
  if ((option == "nodelist" || option == "exclude") && value.find('/') != std::string::npos) return false;
  if (value.empty() && option != "contiguous" && option != "exclusive") return false;
  if (value.find('\0') != std::string::npos) return false;  // it would cut the remote shell's line
  return std::find(passed_options.begin(), passed_options.end(), option) != passed_options.end();
}

using Words = std::vector<std::string>;

bool begins_with_one_of(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::any_of(words.begin(), words.end(), [&](auto word) { return text.starts_with(word); });
}

// How the commands find the controller and show who they are.
bool leads_to_slurm(std::string_view variable) {
  return begins_with_one_of(variable, {"SLURM_CONF=", "SLURM_CONF_SERVER=", "SLURM_JWT=", "SLURM_SACK_"});
}

// Ours, without what would change the form of the answers. Times are in UTC.
std::vector<std::string> environment_for(const std::string& conf) {
  std::vector<std::string> out;
  for (char** variable = ::environ; *variable != nullptr; ++variable) {
    if (begins_with_one_of(*variable, {"SBATCH_", "SQUEUE_", "SINFO_", "SACCT_", "SCANCEL_", "SALLOC_", "SLURM_",
                                       "TZ=", "LC_ALL=", "LANG="}) &&
        !leads_to_slurm(*variable))
      continue;
    if (!conf.empty() && std::string_view(*variable).starts_with("SLURM_CONF=")) continue;
    out.emplace_back(*variable);
  }
  for (const char* ours : {"TZ=UTC", "LC_ALL=C", "SLURM_TIME_FORMAT=standard"}) out.emplace_back(ours);
  if (!conf.empty()) out.push_back("SLURM_CONF=" + conf);
  return out;
}

// Of ours, what sbatch itself needs: everything it is given goes along to the job's wrapper.
std::vector<std::string> environment_for_submissions(std::vector<std::string> environment) {
  std::erase_if(environment, [](const std::string& variable) {
    return !leads_to_slurm(variable) &&
           !begins_with_one_of(
               variable,
               {"PATH=", "HOME=", "USER=", "LOGNAME=", "LD_LIBRARY_PATH=", "SLURM_TIME_FORMAT=", "TZ=", "LC_ALL="});
  });
  return environment;
}

std::vector<std::string> options_in(const std::string& text) {
  std::istringstream in(text);
  std::vector<std::string> words;
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

// As sbatch rounds. Nothing is added for the job's end: partitions, QOS and accounts have limits that the job may just
// meet. Whether the wrapper or Slurm ends the job first, it ends as TIMEOUT.
std::string minutes(Duration limit) {
  return std::to_string(std::chrono::ceil<std::chrono::minutes>(limit).count());
}

// Slurm picks the nodes that have the features among the job's labels.
std::string features_of(const ResourceRequest& request, const SlurmPool& pool) {
  std::string list;
  for (const auto& label : request.labels) {
    if (pool.features.contains(label)) list += (list.empty() ? "" : "&") + label;
  }
  return list;
}

// One connection for all commands, which asks for no password, gives up soon, and is given up when the other side falls
// silent: a command that waits on a dead one would take its whole time, and so would all after it.
Words ssh_words(const std::string& state_folder) {
  Words words{"ssh"};
  for (const char* option : {"BatchMode=yes", "ConnectTimeout=10", "ServerAliveInterval=5", "ServerAliveCountMax=2"})
    words.insert(words.end(), {"-o", option});
  // The name of its socket must fit into 108 bytes, with 40 for the %C and what ssh adds as it makes it.
  constexpr std::size_t folder_max = 44;
  if (state_folder.size() > folder_max) return words;
  for (const auto& option :
       {std::string("ControlMaster=auto"), std::string("ControlPersist=60"), "ControlPath=" + state_folder + "/ssh-%C"})
    words.insert(words.end(), {"-o", option});
  return words;
}

// Before a remote command. The wrapper keeps these variables from the job: they are the daemon's account's.
std::string listing_login_variables() {
  const std::string names = R"($(awk 'BEGIN { for (name in ENVIRON) printf "%s ", name }'))";
  return "sh -c " + shell_quoted("exec env \"" + std::string(login_variables) + "=" + names + "\" \"$@\"") + " sh ";
}

// Before a remote command of another user, who gets only the login's way to Slurm.
std::string without_login_variables() {
  std::string line = "exec env -i";
  for (const char* name : {"PATH", "LD_LIBRARY_PATH", "SLURM_CONF", "SLURM_CONF_SERVER", "SLURM_SACK_SOCKET"})
    line.append(" ${").append(name).append("+\"").append(name).append("=$").append(name).append("\"}");
  return "sh -c " + shell_quoted(line + " \"$@\"") + " sh ";
}

}  // namespace

std::string slurm_job_name(const RunKey& run) {
  return std::string(name_mark) + file_name(run);
}

std::optional<RunKey> run_of_slurm_job(std::string_view name) {
  if (!name.starts_with(name_mark)) return std::nullopt;
  return parse_run_file_name(name.substr(name_mark.size()));
}

SlurmCommands::SlurmCommands(SlurmSettings settings, std::string state_folder, SiteName site)
    : settings_(std::move(settings)),
      state_folder_(std::move(state_folder)),
      site_(std::move(site)),
      environment_(environment_for(settings_.ssh.empty() ? settings_.conf : "")) {}

Command SlurmCommands::command(std::vector<std::string> words) const {
  if (const auto found = settings_.programs.find(words.front()); found != settings_.programs.end()) {
    words.front() = found->second;
  } else if (!settings_.bin.empty() && !words.front().starts_with('/')) {
    words.front() = settings_.bin + "/" + words.front();
  }
  Command made{.words = std::move(words), .environment = environment_, .input = {}, .time_max = settings_.command_time};
  if (settings_.ssh.empty()) return made;
  std::string line = "env TZ=UTC LC_ALL=C SLURM_TIME_FORMAT=standard";
  if (!settings_.conf.empty()) line += " " + shell_quoted("SLURM_CONF=" + settings_.conf);
  for (const auto& word : made.words) line += " " + shell_quoted(word);
  made.words = ssh_words(state_folder_);
  made.words.insert(made.words.end(), {settings_.ssh, line});
  return made;
}

// By another program: a child that changed its user while it shared our memory would be that user's to stop. The user
// never gets the daemon's token.
Command SlurmCommands::run_by(const ExecUser& user, Command made) const {
  auto before = exec_as_words(settings_.ssh.empty() ? settings_.open_files : 0, user);
  before.insert(before.begin(), settings_.local_shim);
  if (settings_.ssh.empty()) {
    made.environment = environment_for_submissions(std::move(made.environment));
    std::erase_if(made.environment, [](const std::string& variable) { return variable.starts_with("SLURM_JWT="); });
    made.words.insert(made.words.begin(), before.begin(), before.end());
    return made;
  }
  auto line = without_login_variables();
  for (const auto& word : before) line += shell_quoted(word) + " ";
  made.words.back().insert(0, line);
  return made;
}

Command SlurmCommands::partitions(const std::optional<ExecUser>& by) const {
  const auto made = command({"scontrol", "--all", "--oneliner", "show", "partition"});
  return by ? run_by(*by, made) : made;
}

Command SlurmCommands::associations(const std::string& users) const {
  return command({"scontrol", "--oneliner", "show", "assoc_mgr", "flags=assoc", "users=" + users});
}

Command SlurmCommands::default_qos(const std::string& cluster, const std::string& users) const {
  return command({"sacctmgr", "--noheader", "--parsable2", "show", "association", "cluster=" + cluster, "user=" + users,
                  "format=user,account,partition,defaultqos,qos"});
}

Command SlurmCommands::preemption_of_qos() const {
  return command(
      {"sacctmgr", "--noheader", "--parsable2", "show", "qos", "format=name,gracetime,preemptexempttime,preempt"});
}

Command SlurmCommands::flags_of_qos() const {
  return command({"sacctmgr", "--noheader", "--parsable2", "show", "qos", "format=flags"});
}

Command SlurmCommands::squeue_version() const {
  return command({"squeue", "--version"});
}

Command SlurmCommands::jobs(bool with_exclusive) const {
  return command(
      {"squeue", "--all", "--local", "--noheader", "--states=all", "-O", slurm::job_columns(with_exclusive)});
}

Command SlurmCommands::jobs_of(std::optional<uid_t> user) const {
  return command({"squeue", "--all", "--local", "--noheader", "--states=all",
                  user ? "--user=" + std::to_string(*user) : "--me", "-O", slurm::job_columns(false)});
}

// Slurm 22.05 has no such column for -O.
Command SlurmCommands::excluded_nodes() const {
  return command({"squeue", "--all", "--local", "--noheader", "-o", "%A|%x"});
}

Command SlurmCommands::nodes(bool with_hidden) const {
  Words words{"sinfo", "--local", "--noheader", "--Node", "-O", slurm::node_columns()};
  if (with_hidden) words.emplace_back("--all");
  return command(std::move(words));
}

Command SlurmCommands::node_groups() const {
  return command({"sinfo", "--local", "--noheader", "--exact", "-O", slurm::node_columns(), "--all"});
}

Command SlurmCommands::node_details() const {
  return command({"scontrol", "--all", "--oneliner", "show", "node"});
}

Command SlurmCommands::reservations() const {
  return command({"scontrol", "--oneliner", "show", "reservation"});
}

Command SlurmCommands::accounted(const std::vector<std::uint64_t>& ids) const {
  std::string list;
  for (const auto id : ids) list += (list.empty() ? "" : ",") + std::to_string(id);
  return command(
      {"sacct", "--local", "-X", "--parsable2", "--format=JobIDRaw,JobName%200,State,Start,End", "--jobs", list});
}

Command SlurmCommands::accounted_steps(std::uint64_t id) const {
  return command({"sacct", "--local", "--noheader", "--parsable2", "--units=K",
                  "--format=" + slurm::accounted_step_columns(), "--jobs", std::to_string(id)});
}

Command SlurmCommands::configuration() const {
  return command({"scontrol", "show", "config"});
}

Command SlurmCommands::cancel(const std::vector<std::uint64_t>& ids) const {
  std::vector<std::string> words{"scancel"};
  for (const auto id : ids) words.push_back(std::to_string(id));
  return command(std::move(words));
}

Command SlurmCommands::steps(std::uint64_t id) const {
  return command({"squeue", "--all", "--local", "--noheader", "--steps", "--jobs=" + std::to_string(id), "-O",
                  slurm::step_columns()});
}

Command SlurmCommands::signal(std::uint64_t id, const RunSignal& signal) const {
  Words words{"scancel", "--signal=" + std::to_string(signal.number)};
  if (signal.target == SignalTarget::script) words.emplace_back("--batch");
  words.push_back(std::to_string(id) + (signal.step ? "." + std::to_string(*signal.step) : ""));
  return command(std::move(words));
}

std::vector<std::string> SlurmCommands::policy(const SiteName& origin, bool for_person) const {
  std::vector<std::string> words;
  if (!settings_.account.empty() && !for_person) words.push_back("--account=" + settings_.account);
  if (!settings_.qos.empty() && !for_person) words.push_back("--qos=" + settings_.qos);
  if (!settings_.reservation.empty()) words.push_back("--reservation=" + settings_.reservation);
  words.insert(words.end(), settings_.arguments.begin(), settings_.arguments.end());
  const auto add = [&](const std::string& who) {
    for (const auto& line : settings_.origin_arguments) {
      const auto said = options_in(line);
      if (!said.empty() && said.front() == who) words.insert(words.end(), said.begin() + 1, said.end());
    }
  };
  if (origin != site_) add("*");
  add(origin.value);
  return words;
}

Command SlurmCommands::submit(const StartRun& run, const SlurmPool& pool, const PassedOptions& passed,
                              const std::string& shim, const std::string& script_folder,
                              const std::optional<Submitter>& by) const {
  const auto name = file_name(run.run);
  // ALL: for anything else the node first opens a login shell (Slurm 22.05 for NIL too), whose profile may take a
  // minute.
  std::vector<std::string> words{"sbatch",
                                 "--parsable",
                                 "--job-name=" + slurm_job_name(run.run),
                                 "--comment=hansa run=" + name + " job=" + run.job_name + " site=" + site_.value,
                                 "--partition=" + pool.partition,
                                 "--no-requeue",
                                 "--export=ALL",
                                 "--chdir=/",
                                 "--output=" + script_folder + "/batch",
                                 "--open-mode=append"};
  for (auto& word : resource_options(run, pool, passed)) words.push_back(std::move(word));
  const auto limit = run.request->resources.time_limit;
  if (limit > Duration{0} && limit < forever) words.push_back("--time=" + minutes(limit));
  const auto signal = option_text(passed.signal).value_or(passed.text("signal"));  // Slurm also takes a number alone
  if (!signal.empty() && signal.find_first_not_of("0123456789@") == std::string::npos)
    words.push_back("--signal=" + signal);
  const auto features = features_of(run.request->resources, pool);
  const bool has_constraint = may_be_passed("constraint", passed.text("constraint"));
  if (!features.empty() && !has_constraint) words.push_back("--constraint=" + features);
  for (const auto& [option, value] : passed.words) {
    if (may_be_passed(option, value)) words.push_back("--" + option + (value.empty() ? "" : "=" + value));
  }
  const bool for_person = by && by->is_person;
  if (for_person && passed.account) words.push_back("--account=" + *passed.account);
  if (for_person && passed.qos) words.push_back("--qos=" + *passed.qos);
  for (auto& word : policy(run.origin, for_person)) words.push_back(std::move(word));
  if (const auto& rental = run.request->wishes.rental; !rental.empty()) {
    words.push_back("--reservation=" + rental);
  } else if (run.loan.exists()) {
    for (auto& word : slurm::lend_options(settings_.lend_arguments, pool.pool, pool.derived_from))
      words.push_back(std::move(word));
  }
  auto made = command(std::move(words));
  if (by) {
    made = run_by(by->user, std::move(made));
  } else if (settings_.ssh.empty()) {
    made.environment = environment_for_submissions(std::move(made.environment));
    made.open_files = settings_.open_files;  // sbatch hands its limits on, and the daemon's are not for jobs
  } else {
    made.words.back().insert(0, listing_login_variables());
  }
  // A token is the daemon's: no job may read it, not even in its wrapper's environment.
  const bool may_have_token = !settings_.ssh.empty() || std::getenv("SLURM_JWT") != nullptr;
  made.input = "#!/bin/sh\nunset SLURM_JWT\nexec " + shell_quoted(shim) + " " + shell_quoted(script_folder) + "\n";
  if (!may_have_token) made.input = batch_script(shim, script_folder).value_or(made.input);
  return made;
}

Command SlurmCommands::when(const SlurmPool& pool, const Shape& shape, const SiteName& origin,
                            Duration time_limit) const {
  const auto nodes = std::to_string(shape.nodes);
  std::vector<std::string> words{"sbatch",
                                 "--test-only",
                                 "--partition=" + pool.partition,
                                 "--nodes=" + nodes,
                                 "--ntasks=" + nodes,
                                 "--ntasks-per-node=1",
                                 "--cpus-per-task=" + std::to_string(std::max(1u, shape.per_node.cores)),
                                 "--time=" + std::to_string(time_limit / std::chrono::minutes(1))};
  if (shape.per_node.accelerators > 0) words.push_back("--gres=" + gres_of(pool, shape.per_node.accelerators));
  for (auto& word : policy(origin)) words.push_back(std::move(word));
  auto made = command(std::move(words));
  made.input = "#!/bin/sh\ntrue\n";
  return made;
}

}  // namespace hansa
