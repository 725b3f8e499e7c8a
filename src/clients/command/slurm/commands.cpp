#include "src/clients/command/slurm/commands.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <ctime>
#include <thread>

#include "src/api/job_options/formats.hpp"

namespace hansa::client {
namespace {

constexpr Option alias_help{"help", 0, "", "print this help"};
constexpr Option iterate_option{"iterate", 'i', "SECONDS", "print it again and again, with this pause"};
constexpr Option usage_option{"usage", 0, "", "print how it is called"};
constexpr Option version_option{"version", 'V', "", "print the version"};
constexpr Option yaml_option{"yaml", 0, "", "the same as --json, which is YAML too", "json"};
constexpr Option cluster_option{"cluster", 0, "LIST", "the same as --clusters", "clusters"};
constexpr Option sort_option{"sort", 'S', "LIST",
                             "sort by these letters of the format; '-' before a letter reverses its order"};

constexpr Option squeue_options[] = {
    {"account", 'A', "LIST", "only jobs with these accounts"},
    {"accounts", 0, "LIST", "the same as --account", "account"},
    {"all", 'a', "", "no effect"},
    {"array", 'r', "", "one line for each task, also of those that wait in their array"},
    {"array-unique", 0, "", "no effect"},
    cluster_option,
    {"clusters", 'M', "LIST", "only jobs that are at these sites"},
    {"expand-patterns", 0, "", "no effect: the names of files are always expanded"},
    {"federation", 0, "", "no effect"},
    {"format", 'o', "FORMAT", "columns as in '%.18i %.9P %j %T %R'"},
    {"Format", 'O', "LIST", "columns by name: JobID:12,Name,State"},
    {"hide", 0, "", "no effect"},
    iterate_option,
    {"jobs", 'j', "[LIST]", "only these jobs"},
    {"json", 0, "", "print the daemon's answer in JSON"},
    {"licenses", 'L', "LIST", "only jobs that ask for one of these licenses"},
    {"local", 0, "", "no effect"},
    {"long", 'l', "", "more columns"},
    {"me", 0, "", "only your own jobs"},
    {"name", 'n', "LIST", "only jobs of these names"},
    {"noconvert", 0, "", "print memory in MiB"},
    {"nodelist", 'w', "LIST", "only jobs on one of these nodes"},
    {"nodes", 0, "LIST", "the same as --nodelist", "nodelist"},
    {"noheader", 'h', "", "print no header"},
    {"notme", 0, "", "only the jobs of others"},
    {"only-job-state", 0, "", "no effect"},
    {"partition", 'p', "LIST", "only jobs in these pools"},
    {"partitions", 0, "LIST", "the same as --partition", "partition"},
    {"priority", 'P', "", "no effect"},
    {"qos", 'q', "LIST", "only jobs with these qualities of service"},
    {"reservation", 'R', "NAME", "only jobs that named this reservation"},
    {"sibling", 0, "", "no effect"},
    sort_option,
    {"start", 0, "", "show when pending jobs are expected to start"},
    {"states", 't', "LIST", "only jobs in these states: PENDING or PD; 'all' includes ended jobs"},
    {"steps", 's', "[LIST]", "list the steps of running jobs, or only these: 1042.0"},
    usage_option,
    {"user", 'u', "LIST", "only these users' jobs"},
    {"users", 0, "LIST", "the same as --user", "user"},
    {"verbose", 'v', "", "no effect"},
    version_option,
    yaml_option,
    alias_help,
};
constexpr Option scancel_options[] = {
    {"account", 'A', "ACCOUNT", "only jobs with this account"},
    {"batch", 'b', "", "send the signal to the script alone"},
    cluster_option,
    {"clusters", 'M', "LIST", "only jobs that are at these sites; no effect on named jobs"},
    {"ctld", 0, "", "no effect"},
    {"full", 'f', "", "send the signal to the script and all that it has started"},
    {"hurry", 'H', "", "no effect"},
    {"interactive", 'i', "", "ask for each job"},
    {"jobname", 0, "NAME", "the same as --name", "name"},
    {"me", 0, "", "only your own jobs"},
    {"name", 'n', "NAME", "only jobs of this name"},
    {"nodelist", 'w', "LIST", "only jobs on one of these nodes"},
    {"partition", 'p', "POOL", "only jobs in this pool"},
    {"qos", 'q', "QOS", "only jobs with this quality of service"},
    {"quiet", 'Q', "", "print no error for jobs that can't be cancelled"},
    {"reservation", 'R', "NAME", "only jobs that named this reservation"},
    {"sibling", 0, "SITE", "refused: a job is at one site at a time"},
    {"signal", 's', "NAME", "send this signal to the job's steps; KILL ends the job, in hansa-scancel TERM too"},
    {"state", 't', "STATE[,STATE…]", "only jobs in these states: PENDING, RUNNING"},
    usage_option,
    {"user", 'u', "USER", "only jobs of this user"},
    {"verbose", 'v', "", "print the id of each job"},
    version_option,
    {"wckey", 0, "KEY", "only jobs that named this key"},
    alias_help,
};
constexpr Option sinfo_options[] = {
    {"all", 'a', "", "no effect"},
    cluster_option,
    {"clusters", 'M', "LIST", "only these sites"},
    {"dead", 'd', "", "only nodes of sites that do not answer"},
    {"exact", 'e', "", "no effect"},
    {"federation", 0, "", "no effect"},
    {"Format", 'O', "LIST", "columns by name: Partition,Nodes,StateLong"},
    {"format", 'o', "FORMAT", "columns as in '%9P %.5a %.6D %t %N'"},
    {"future", 'F', "", "no effect"},
    {"hide", 0, "", "no effect"},
    iterate_option,
    {"json", 0, "", "print the daemon's answer in JSON"},
    {"list-reasons", 'R', "", "only nodes that are down or drained, with the reason"},
    {"local", 0, "", "no effect"},
    {"long", 'l', "", "more columns"},
    {"noconvert", 0, "", "no effect"},
    {"Node", 'N', "", "put the nodes in the first column"},
    {"nodes", 'n', "LIST", "only these nodes: taihu-a100-[0-3], or all of taihu:a100"},
    {"noheader", 'h', "", "print no header"},
    {"partition", 'p', "LIST", "only these pools"},
    {"reservation", 'T', "", "list reservations: sites announce none"},
    {"responding", 'r', "", "only nodes of sites that answer"},
    sort_option,
    {"states", 't', "LIST", "only nodes in these states: idle,mix"},
    {"summarize", 's', "", "one line for each pool"},
    usage_option,
    {"verbose", 'v', "", "no effect"},
    version_option,
    yaml_option,
    alias_help,
};

constexpr Option sacct_options[] = {
    {"accounts", 'A', "LIST", "only jobs with these accounts"},
    {"allclusters", 'L', "", "no effect"},
    {"allocations", 'X', "", "no lines for steps"},
    {"allusers", 'a', "", "the jobs of all users"},
    {"array", 0, "", "no effect"},
    {"brief", 'b', "", "only id, state and exit code"},
    {"clusters", 'M', "LIST", "no effect: jobs are listed wherever they ran"},
    {"delimiter", 0, "TEXT", "between the fields of -p and -P"},
    {"duplicates", 'D', "", "no effect"},
    {"endtime", 'E', "TIME", "only jobs that were submitted by then"},
    {"fields", 0, "LIST", "the same as --format"},
    {"format", 'o', "LIST", "columns, each with a width if you like: JobID,State%20"},
    {"gid", 0, "LIST", "the same as --group", "group"},
    {"group", 'g', "LIST", "only jobs of users with these primary groups"},
    {"helpformat", 'e', "", "list the columns"},
    {"jobs", 'j', "LIST", "only these jobs"},
    {"local", 0, "", "no effect"},
    {"long", 'l', "", "more columns"},
    {"name", 0, "LIST", "only jobs of these names"},
    {"noconvert", 0, "", "no effect"},
    {"noheader", 'n', "", "print no header"},
    {"parsable", 'p', "", "end each field with a bar"},
    {"parsable2", 'P', "", "put a bar between fields"},
    {"partition", 'r', "LIST", "only jobs in these pools"},
    {"starttime", 'S', "TIME", "only jobs that had not ended by then (default: midnight)"},
    {"state", 's', "LIST", "only jobs in these states"},
    {"truncate", 'T', "", "no effect"},
    {"uid", 0, "LIST", "the same as --user", "user"},
    {"units", 0, "UNIT", "memory in K, M or G"},
    {"user", 'u', "LIST", "only jobs of these users (default: yours)"},
    alias_help,
};
constexpr Option scontrol_options[] = {
    {"all", 'a', "", "no effect"},
    {"clusters", 'M', "LIST", "no effect"},
    {"details", 'd', "", "no effect"},
    {"local", 0, "", "no effect"},
    {"oneliner", 'o', "", "one line for each record"},
    {"quiet", 'Q', "", "no effect"},
    alias_help,
};
constexpr Option sacctmgr_options[] = {
    {"associations", 's', "", "no effect"},
    {"immediate", 'i', "", "no effect"},
    {"noheader", 'n', "", "print no header"},
    {"parsable", 'p', "", "end each field with a bar"},
    {"parsable2", 'P', "", "put a bar between fields"},
    {"quiet", 'Q', "", "no effect"},
    {"readonly", 'r', "", "no effect"},
    alias_help,
};
constexpr Option sshare_options[] = {
    {"accounts", 'A', "LIST", "only these budgets or sites"},
    {"all", 'a', "", "all users, not only you"},
    {"clusters", 'M', "LIST", "no effect"},
    {"format", 'o', "LIST", "columns by name: Account,User,RawUsage,FairShare"},
    {"json", 0, "", "print the daemon's answer in JSON"},
    {"long", 'l', "", "more columns"},
    {"noheader", 'n', "", "print no header"},
    {"parsable", 'p', "", "end each field with a bar"},
    {"parsable2", 'P', "", "put a bar between fields"},
    {"users", 'u', "LIST", "only these users"},
    {"Users", 'U', "", "only the lines of users"},
    usage_option,
    {"verbose", 'v', "", "no effect"},
    version_option,
    alias_help,
};
constexpr Option sprio_options[] = {
    {"clusters", 'M', "LIST", "only jobs that wait at these sites"},
    {"federation", 0, "", "no effect"},
    {"format", 'o', "FORMAT", "columns as in '%.15i %.8u %.10Y %.10F %E'"},
    {"jobs", 'j', "LIST", "only these jobs"},
    {"local", 0, "", "no effect"},
    {"long", 'l', "", "more columns"},
    {"noheader", 'h', "", "print no header"},
    {"norm", 'n', "", "print factors from 0 to 1"},
    {"partition", 'p', "LIST", "only jobs in these pools"},
    {"sibling", 0, "", "no effect"},
    sort_option,
    usage_option,
    {"user", 'u', "LIST", "only these users' jobs"},
    {"users", 0, "LIST", "the same as --user", "user"},
    {"verbose", 'v', "", "no effect"},
    version_option,
    {"weights", 'w', "", "print the weight of each factor"},
    alias_help,
};
constexpr Option seff_options[] = {alias_help};

constexpr Verb table_of_aliases[] = {
    {.name = "sbatch",
     .summary = "submit a script, as sbatch does",
     .usage = "[options] [SCRIPT [arguments]]",
     .examples = "  hansa-sbatch -N 2 -t 1:00:00 --gres=gpu:a100:8 train.sh\n  hansa-sbatch --wrap='hostname'\n"
                 "  id=$(hansa-sbatch --parsable first.sh) && hansa-sbatch -d afterok:$id then.sh\n",
     .options = {},
     .run = alias_sbatch,
     .words = Words::raw,
     .further =
         "It takes the options of sbatch, and those of hansa submit that sbatch does not have (--region, --within,\n"
         "--on-partition, --checkpoint …). docs/users/sbatch.md explains the options of sbatch.\n"
         "Without SCRIPT, it reads the script from standard input.\n",
     .is_alias = true},
    {.name = "squeue",
     .summary = "list pending and running jobs, as squeue does",
     .usage = "[options]",
     .examples = "  hansa-squeue --me\n  hansa-squeue -h -j 1042 -o %T\n",
     .options = squeue_options,
     .run = alias_squeue,
     .is_alias = true},
    {.name = "scancel",
     .summary = "cancel or signal jobs and their steps, as scancel does",
     .usage = "[options] [ID…]",
     .examples =
         "  hansa-scancel 1042 1043_7 '1044_[1-5]'\n  hansa-scancel --me --state=PENDING\n"
         "  hansa-scancel --state=PENDING 1042\n  hansa-scancel --batch --signal=USR1 1042\n  hansa-scancel 1042.0\n",
     .options = scancel_options,
     .run = alias_scancel,
     .further =
         "Without an ID, it cancels all jobs that match the options. With IDs, it cancels those of them that match.\n",
     .is_alias = true},
    {.name = "sinfo",
     .summary = "list the pools of all sites, as sinfo lists partitions",
     .usage = "[options]",
     .examples = "  hansa-sinfo\n  hansa-sinfo -h -p a100 -o '%D %t %N'\n",
     .options = sinfo_options,
     .run = alias_sinfo,
     .is_alias = true},
    {.name = "srun",
     .summary = "start the tasks of a step, as srun does",
     .usage = "[options] COMMAND [arguments]",
     .examples = "  hansa-srun -n 4 -l hostname\n  hansa-srun -c 8 -t 30 --pty bash\n",
     .options = {},
     .run = alias_srun,
     .words = Words::raw,
     .further = "Outside a job it first gets an allocation at this site. docs/users/sbatch.md lists the options.\n",
     .is_alias = true},
    {.name = "salloc",
     .summary = "get an allocation at this site, as salloc does",
     .usage = "[options] [COMMAND [arguments]]",
     .examples = "  hansa-salloc -n 4 -t 30\n",
     .options = {},
     .run = alias_salloc,
     .words = Words::raw,
     .further = "It takes the options of sbatch. The allocation ends with COMMAND, by default your shell.\n",
     .is_alias = true},
    {.name = "sacct",
     .summary = "list jobs, ended ones too, as sacct does",
     .usage = "[options]",
     .examples = "  hansa-sacct -j 1042 -o JobID,State,Elapsed,MaxRSS\n",
     .options = sacct_options,
     .run = alias_sacct,
     .is_alias = true},
    {.name = "scontrol",
     .summary = "show and change jobs, as scontrol does",
     .usage = "show job|node|partition|hostnames|config [NAME]\n       hansa-scontrol hold|release|requeue ID…\n       "
              "hansa-scontrol update JobId=ID NAME=VALUE…",
     .examples = "  hansa-scontrol show job 1042\n  hansa-scontrol update JobId=1042 TimeLimit=2:00:00\n",
     .options = scontrol_options,
     .run = alias_scontrol,
     .is_alias = true},
    {.name = "seff",
     .summary = "show how well a job used its cores and memory",
     .usage = "ID",
     .examples = "  hansa-seff 1042\n",
     .options = seff_options,
     .run = alias_seff,
     .is_alias = true},
    {.name = "sacctmgr",
     .summary = "show clusters and users, as sacctmgr does",
     .usage = "show cluster|user|association|account|qos [format=LIST]",
     .examples = "  hansa-sacctmgr -nP show cluster format=Cluster\n",
     .options = sacctmgr_options,
     .run = alias_sacctmgr,
     .is_alias = true},
    {.name = "sstat",
     .summary = "list the steps of running jobs, as sstat does",
     .usage = "-j ID [options]",
     .examples = "  hansa-sstat -j 1042 -o JobID,NTasks\n",
     .options = sacct_options,
     .run = alias_sstat,
     .further = "Use is measured when a job ends: until then these columns are empty.\n",
     .is_alias = true},
    {.name = "sshare",
     .summary = "show weights and usage for fair shares, as sshare does",
     .usage = "[options]",
     .examples = "  hansa-sshare -a\n  hansa-sshare -nP -U -o User,FairShare\n",
     .options = sshare_options,
     .run = alias_sshare,
     .further = "Usage is in core-seconds, and halves in a week. FairShare is 0.5 for exactly one's share.\n",
     .is_alias = true},
    {.name = "sprio",
     .summary = "show what fair shares do with pending jobs, as sprio does",
     .usage = "[options]",
     .examples = "  hansa-sprio -l\n  hansa-sprio -j 1042\n",
     .options = sprio_options,
     .run = alias_sprio,
     .further = "EFFECT is 'first' for a job that shares moved to the front, and 'yields' for one that it passed.\n",
     .is_alias = true},
};

}  // namespace

std::span<const Verb> aliases() {
  return table_of_aliases;
}

const Verb* find_alias(std::string_view program) {
  program = program.substr(program.find_last_of('/') + 1);
  if (program.starts_with("hansa-")) program.remove_prefix(6);
  const auto* found = std::find_if(std::begin(table_of_aliases), std::end(table_of_aliases),
                                   [&](const auto& alias) { return alias.name == program; });
  return found == std::end(table_of_aliases) ? nullptr : found;
}

void print_head(const Context& context, const Args& args, const std::string& header) {
  if (args.has("noheader")) return;
  if (context.has_slurms_name && (args.has("long") || args.has("iterate") || args.has("verbose"))) {
    const auto now = std::time(nullptr);
    std::tm time{};
    char text[64];
    print({text, std::strftime(text, sizeof text, "%a %b %d %H:%M:%S %Y\n", localtime_r(&now, &time))});
  }
  if (context.has_slurms_name && args.has("clusters")) print("CLUSTER: " + *args.last("clusters") + "\n");
  print(header);
}

Outcome iterate(const Args& args, const std::function<Status()>& print_once) {
  const auto pause_s = parse_count(args.last("iterate").value_or("0"));
  if (!pause_s) return usage_error("--iterate: " + pause_s.error().text);
  while (true) {
    if (auto printed = print_once(); !printed) return printed.error();
    if (*pause_s == 0) return 0;
    print("\n");
    if (flush_output() != 0) return 1;
    std::this_thread::sleep_for(std::chrono::seconds(*pause_s));
  }
}

}  // namespace hansa::client
