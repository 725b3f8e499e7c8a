#include "src/backends/slurm/slurm_settings.hpp"

#include "messages/allowed.hpp"
#include "messages/streams.hpp"
#include "src/backends/slurm/node_execs.hpp"

namespace hansa {
namespace {

bool is_ssh_host(std::string_view text) {
  return text.empty() || (text.front() != '-' && text.find_first_of(" \t\n'\"") == text.npos);
}
bool is_reach_address(std::string_view text) {
  return ReachAddress::parse(text).has_value();
}
bool is_slurm_path(std::string_view text) {
  return text.empty() || text.starts_with('/');
}
bool is_slurm_word(std::string_view text) {
  return text.find_first_of(" \t\n") == text.npos && !text.starts_with('-');
}
bool is_partition_map(std::string_view text) {
  const auto equals = text.find('=');
  return equals != text.npos && equals > 0 && equals + 1 < text.size() && is_slurm_word(text);
}
bool is_sbatch_option(std::string_view text) {
  return text.starts_with("--") && text.find_first_of(" \t\n") == text.npos;
}
// "wujiang --account=guests --qos=low"
bool is_origin_line(std::string_view text) {
  const auto space = text.find(' ');
  return space != text.npos && space > 0 && text.find_first_not_of(' ', space) != text.npos &&
         text.substr(text.find_first_not_of(' ', space)).starts_with("--") && text.find('\n') == text.npos;
}

std::vector<BackendKey> slurm_place_keys() {
  return {
      {"backend", "ssh",
       "The host where Slurm's commands run, as ssh knows it; it must accept a login without a password. "
       "Empty: this machine. The folder of the runs must have the same path there and on the nodes.",
       BackendKey::Text{&SlurmSettings::ssh, ReasonCode::allows_ssh_host, is_ssh_host}},
      {"slurm", "conf", "The cluster's slurm.conf (SLURM_CONF). Empty: the value in the daemon's environment.",
       BackendKey::Text{&SlurmSettings::conf, ReasonCode::allows_absolute_path, is_slurm_path}},
      {"slurm", "bin", "The folder of sbatch, squeue, scancel, sinfo and sacct. Empty: found in PATH.",
       BackendKey::Text{&SlurmSettings::bin, ReasonCode::allows_absolute_path, is_slurm_path}},
      {"slurm", "runs",
       "The folder that holds the jobs' folders. Every node must see it under the same path. Empty: in "
       "the state folder.",
       BackendKey::Text{&SlurmSettings::runs, ReasonCode::allows_absolute_path, is_slurm_path}},
      {"slurm", "reach_address",
       "The address of this machine to which a node connects when a user opens a shell or a port in a job. It may "
       "include a range of ports, as in 10.0.0.5:60001-60100. Empty: any IPv4 address and any port.",
       BackendKey::Text{&SlurmSettings::reach_address, ReasonCode::allows_reach_address, is_reach_address}},
      {"slurm", "partitions",
       "The partition of each pool whose name differs from it. Without any [[pool]], each partition is a "
       "pool, or several if its nodes differ. Slurm counts the nodes of declared pools too.",
       BackendKey::List{&SlurmSettings::partitions,
                        {ReasonCode::allows_list, {{"example", "[\"a100=gpu-long\", \"cpu=batch\"]"}}},
                        is_partition_map}},
  };
}

std::vector<BackendKey> slurm_policy_keys() {
  return {
      {"slurm", "account", "The Slurm account that jobs are charged to. Empty: the user's default account.",
       BackendKey::Text{&SlurmSettings::account, ReasonCode::allows_word_or_empty, is_slurm_word}},
      {"slurm", "qos", "The quality of service of jobs. Empty: the account's default.",
       BackendKey::Text{&SlurmSettings::qos, ReasonCode::allows_word_or_empty, is_slurm_word}},
      {"slurm", "reservation", "The Slurm reservation in which jobs run.",
       BackendKey::Text{&SlurmSettings::reservation, ReasonCode::allows_word_or_empty, is_slurm_word}},
      {"slurm", "arguments", "More options for every sbatch.",
       BackendKey::List{
           &SlurmSettings::arguments, {ReasonCode::allows_list, {{"example", "[\"--nice=100\"]"}}}, is_sbatch_option}},
      {"slurm", "origin_arguments",
       "More options of sbatch for the jobs of one origin, written after its name; * means all guests. "
       "They come last and override the others.",
       BackendKey::List{&SlurmSettings::origin_arguments,
                        {ReasonCode::allows_list, {{"example", "[\"* --qos=low\", \"taihu --account=friends\"]"}}},
                        is_origin_line}},
      {"slurm", "lend_arguments",
       "More options of sbatch for lent jobs, such as a partition or QOS that Slurm preempts. After a pool's name they "
       "hold for that pool alone.",
       BackendKey::List{&SlurmSettings::lend_arguments,
                        {ReasonCode::allows_list, {{"example", R"(["--qos=low", "a100 --partition=low"])"}}},
                        [](std::string_view text) { return is_sbatch_option(text) || is_origin_line(text); }}},
      {"slurm", "organisation_accounts",
       "Local accounts for the organisations of platforms, under root's daemon. Each organisation has one to itself "
       "while it has runs or results here, and may then use several nodes.",
       BackendKey::List{&SlurmSettings::organisation_accounts,
                        {ReasonCode::allows_list, {{"example", R"(["hansa-org1", "hansa-org2"])"}}},
                        is_slurm_word}},
      {"slurm", "guard_sockets",
       "The daemon's socket refuses the processes of guests, and a run's socket answers only that run's processes.",
       BackendKey::Switch{&SlurmSettings::guard_sockets}},
      {"slurm", "ahead_max",
       "The most Hansa jobs in Slurm's queue while jobs of Slurm's own users wait there. With more, "
       "Hansa jobs start sooner; with 0, none waits there. Eight times as many may wait there while "
       "jobs end within seconds.",
       BackendKey::Number{&SlurmSettings::ahead_max, 0, 10'000}},
  };
}

std::vector<BackendKey> slurm_time_keys() {
  return {
      {"slurm", "poll_min_ms",
       "The interval between queries to Slurm while jobs change. A longer interval puts less load on slurmctld; most "
       "ends of jobs still show within seconds. It grows to ten times what Slurm takes to answer.",
       BackendKey::Milliseconds{&SlurmSettings::poll_min, 100, 600'000}},
      {"slurm", "poll_max_ms",
       "The interval between queries to Slurm while the site has jobs and none changes. An idle site asks once a "
       "minute at most, unless this is below its default.",
       BackendKey::Milliseconds{&SlurmSettings::poll_max, 100, 600'000}},
      {"slurm", "command_s", "The time limit of one Slurm command. When it runs out, Slurm counts as unavailable.",
       BackendKey::Seconds{&SlurmSettings::command_time, 1, 600}},
      {"slurm", "pulse_s",
       "How often a run's wrapper renews its heartbeat file and checks for a stop request. A shorter interval "
       "detects a lost node sooner and writes more.",
       BackendKey::Seconds{&SlurmSettings::pulse, 1, 300}},
      {"slurm", "clock_skew_s",
       "How far the nodes' clocks may differ from this machine's. Leases end that much earlier on the nodes.",
       BackendKey::Seconds{&SlurmSettings::clock_skew, 0, 600}},
      {"slurm", "give_up_s", "When Slurm has been unavailable for this long, waiting guests go back to their origins.",
       BackendKey::Seconds{&SlurmSettings::give_up, 1, 86'400}},
  };
}

}  // namespace

std::vector<BackendKey> slurm_keys() {
  std::vector<BackendKey> keys;
  for (auto part : {slurm_place_keys(), slurm_policy_keys(), slurm_time_keys()})
    keys.insert(keys.end(), part.begin(), part.end());
  return keys;
}

}  // namespace hansa
