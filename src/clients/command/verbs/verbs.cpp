#include "src/clients/command/verbs/verbs.hpp"

#include "hansa/types/translation.hpp"
#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/billing/lending_verb.hpp"
#include "src/clients/command/billing/rental_verb.hpp"
#include "src/clients/command/billing/selling_verb.hpp"
#include "src/clients/command/billing/voucher_verb.hpp"
#include "src/clients/command/reach/reach_verbs.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/shared/init_options.hpp"
#include "src/clients/command/shared/simulate_options.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/listed_period.hpp"

namespace hansa::client {
namespace {

constexpr Option json_option{"json", 0, "",
                             N_("print the daemon's answer in JSON; docs/api/reference.md describes it")};
constexpr Option help_option{"help", 0, "", N_("print this help")};
constexpr Option noheader_option{"noheader", 'h', "", N_("print no header")};

constexpr Option report_option{"json", 0, "", N_("print the result in JSON")};

constexpr Option plain_options[] = {help_option};
constexpr Option report_options[] = {report_option, help_option};
constexpr Option rerun_options[] = {
    {"continue", 0, "", N_("let an ended job go on from its checkpoint and the files that it has left")},
    report_option,
    help_option};
constexpr Option asking_options[] = {yes_option, help_option};
constexpr Option asking_report_options[] = {yes_option, report_option, help_option};
constexpr Option json_options[] = {json_option, help_option};
constexpr Option anonymous_option = {
    "anonymous", 0, "", N_("print only what hansa simulate needs, in JSON, without names of users, jobs or data")};
constexpr Option capacity_options[] = {
    {"since", 0, "WHEN", N_("report use and demand from this month, day or age on: 2026-12, 2026-12-05, 30d")},
    {"until", 0, "WHEN", N_("the last month or day of the report (default: now)")},
    {"region", 0, "REGION", N_("report only the sites within this region, such as cn/east/suzhou")},
    {"model", 0, "MODEL", N_("report only this model, such as a100 or cpu")},
    {"by", 0, "model|region|site", N_("the rows of the report's table (default: model)")},
    {"csv", 0, "", N_("print the whole report as CSV")},
    {"excel", 0, "", N_("CSV with a byte-order mark, so that Excel reads Chinese")},
    json_option,
    noheader_option,
    help_option,
};
constexpr Option guests_option = {"guests", 0, "", N_("only jobs of other sites at this site")};
constexpr Option reason_option = {"reason", 0, "TEXT", N_("tell the users why their jobs are cancelled (operators)")};
constexpr Option cancel_guests_option = {"cancel-guests", 0, "", N_("cancel the guests that would go on running here")};
constexpr Option list_options[] = {
    {"user", 'u', "USER", N_("only jobs of this user")},
    {"me", 0, "", N_("only your own jobs")},
    guests_option,
    {"name", 'n', "NAME", N_("only jobs of this name")},
    {"state", 't', "STATE[,STATE…]", N_("only jobs in these states: PENDING,RUNNING")},
    {"limit", 0, "N", N_("only the first N jobs")},
    json_option,
    noheader_option,
    help_option,
};
constexpr Option history_options[] = {
    {"user", 'u', "USER", N_("only jobs of this user")},
    {"me", 0, "", N_("only your own jobs")},
    guests_option,
    {"name", 'n', "NAME", N_("only jobs of this name")},
    {"state", 't', "STATE[,STATE…]",
     N_("only jobs that ended in these states: COMPLETED,FAILED,CANCELLED,TIMEOUT,OUT_OF_MEMORY,NODE_FAIL,PREEMPTED")},
    {"limit", 0, "N", N_("only the last N jobs")},
    since_option,
    until_option,
    anonymous_option,
    json_option,
    noheader_option,
    help_option,
};
constexpr Option cancel_options[] = {
    {"user", 'u', "USER", N_("all jobs of this user")},
    {"name", 'n', "NAME", N_("all jobs of this name")},
    {"state", 't', "STATE[,STATE…]", N_("all jobs in these states")},
    guests_option,
    reason_option,
    yes_option,
    {"json", 0, "", N_("print the ids of the cancelled jobs in JSON")},
    help_option,
};
constexpr Option site_options[] = {
    {"short", 0, "", N_("check: test only the connection, without a bid and a test job")},
    {"even-if-alive", 0, "", N_("forget: also if the site is alive; you accept that its jobs may run twice")},
    yes_option,
    json_option,
    help_option,
};
constexpr Option reclaim_options[] = {
    {"for", 0, "TIME", N_("lend nothing there for so long once the jobs have left (default 1h)")},
    {"end", 0, "", N_("lend again; notices that were given stand")},
    yes_option,
    json_option,
    help_option,
};
constexpr Option check_options[] = {
    {"image", 0, "IMAGE", N_("an image with the vendor's toolkit, such as CANN or ROCm; NVIDIA needs none")},
    {"wait", 0, "TIME", N_("how long each job may wait for room in its pool (default: 2m)")},
    json_option,
    help_option,
};
constexpr Option system_options[] = {
    {"yes", 0, "", N_("agree without being asked")},
    json_option,
    help_option,
};
constexpr Option site_state_option{"json", 0, "", N_("print the site's state and its guests in JSON")};
constexpr Option drain_options[] = {
    {"at", 0, "TIME",
     N_("drain the site then: '2026-12-20 03:00', 03:00 or +2h; local time, unless Z or +08:00 follows")},
    {"until", 0, "TIME", N_("resume the site by itself then")},
    {"reason", 0, "TEXT", N_("say why, in hansa status and to the users of cancelled guests")},
    {"wait", 0, "", N_("return only when no job runs at this site")},
    cancel_guests_option,
    yes_option,
    site_state_option,
    help_option,
};
constexpr Option resume_options[] = {site_state_option, help_option};
constexpr Option wait_options[] = {
    {"timeout", 0, "TIME", N_("stop waiting after so many seconds, or after a time such as 10m, and exit with 124")},
    report_option,
    help_option,
};
constexpr Option logs_options[] = {
    {"follow", 'f', "", N_("keep printing until the job has ended")},
    {"tail", 0, "N", N_("begin with the last N lines")},
    {"all-runs", 0, "", N_("begin with the logs of earlier runs, as for a reclaimable job")},
    {"stderr", 'e', "", N_("print standard error instead of standard output")},
    help_option,
};
constexpr Option fetch_options[] = {
    {"list", 0, "", N_("list the results with their sizes, and fetch nothing")},
    {"only", 0, "GLOB", N_("only these files; repeatable")},
    {"from-host", 0, "", N_("fetch from the job's host what was not collected; with --only, any file that it changed")},
    {"merge", 0, "", N_("merge the results into the folder and the mounts that this machine sent with the job")},
    {"deleted", 0, "", N_("fetch the files that the job deleted in its submission folder")},
    report_option,
    {"noheader", 'h', "", N_("list: print no header")},
    help_option,
};

constexpr Option sites_options[] = {
    {"trust", 0, "", N_("show each site's sponsor, key, promises and expiry, and open invitations")},
    anonymous_option,
    json_option,
    noheader_option,
    help_option};
constexpr Option invite_options[] = {
    {"site", 0, "NAME", N_("only a site with this name can use the invitation")},
    {"region", 0, "PATH", N_("only a site in this region can use the invitation: cn/east")},
    {"sponsor", 0, "", N_("the new site may admit other sites within that region")},
    {"expires", 0, "TIME", N_("how long the invitation is valid (default: 1 day, at most 366 days)")},
    {"withdraw", 0, "INVITATION", N_("withdraw an invitation; hansa sites --trust lists them")},
    {"quiet", 'q', "", N_("print only the invitation")},
    json_option,
    help_option,
};
constexpr Option leave_options[] = {
    {"now", 0, "", N_("leave even if guests run here or jobs of this site run elsewhere")},
    cancel_guests_option,
    reason_option,
    yes_option,
    report_option,
    help_option};
constexpr Option ban_options[] = {
    {"lift", 0, "", N_("lift the ban")}, cancel_guests_option, reason_option, yes_option, report_option, help_option};
constexpr Option evict_options[] = {
    {"subtree", 0, "", N_("also evict all sites that joined through it")},
    {"withdraw", 0, "", N_("withdraw this site's admission of SITE, without a vote")},
    {"reason", 0, "TEXT", N_("the reason to tell the other members")},
    yes_option,
    report_option,
    help_option,
};

constexpr Option org_options[] = {
    {"org", 0, "ORG", N_("the id or name of the organisation (default: your own)")},
    {"contact", 0, "TEXT", N_("register: how the operator reaches you")},
    {"registry-number", 0, "TEXT", N_("register, correct: the number in the register of companies")},
    {"purpose", 0, "TEXT", N_("register: what you want to compute")},
    {"reason", 0, "TEXT", N_("reject, suspend: what the members are told")},
    {"role", 0, "ROLE", N_("invite: member (default) or administrator")},
    {"expires", 0, "TIME", N_("invite, link: how long the link is valid: 12h, 7d (default), at most 90d")},
    {"reference", 0, "TEXT", N_("top-up, move: the number of the transfer; the same reference counts once")},
    {"members", 0, "NAME[,NAME…]", N_("budget: who may spend it; for main, * means all who have no other budget")},
    {"close", 0, "", N_("budget: it pays for no further run; statement: later lines go to the next (operators)")},
    {"reopen", 0, "", N_("budget: undo --close")},
    {"from", 0, "BUDGET", N_("move: the budget that gives (default: main, the undivided balance)")},
    {"to", 0, "BUDGET", N_("move: the budget that receives")},
    {"month", 0, "MONTH", N_("usage, statement: a month such as 2026-03 (default: this one)")},
    {"csv", 0, "", N_("statement: print it as CSV, with every charge")},
    {"excel", 0, "", N_("CSV with a byte-order mark, so that Excel reads Chinese")},
    {"print", 0, "", N_("statement: write it as an HTML page for paper")},
    {"language", 0, "en|zh", N_("print: the language of the page")},
    since_option,
    until_option,
    yes_option,
    json_option,
    noheader_option,
    help_option,
};

constexpr Option policy_options[] = {
    {"from", 0, "SITE", N_("test: a job from SITE; without it, whether a job of this site's own user may leave")},
    {"from-region", 0, "PATH", N_("test: the region of that site, if this site does not know it")},
    {"user", 'u', "USER", N_("test: the user of the job")},
    {"gpus", 'G', "N", N_("test: accelerators of the whole job")},
    {"gpu", 0, "MODEL[,MODEL…]", N_("test: acceptable models")},
    {"nodes", 'N', "N", N_("test: nodes")},
    {"cpus", 'c', "N", N_("test: cores")},
    {"mem", 0, "SIZE", N_("test: memory of each node")},
    {"time", 't', "TIME", N_("test: time limit")},
    {"name", 'J', "NAME", N_("test: the job's name")},
    {"at", 0, "MOMENT", N_("test: the date and time of the decision, in UTC: 2026-11-23T22:00")},
    {"policy", 0, "FILE", N_("test: this draft instead of the policy in force")},
    json_option,
    help_option,
};

constexpr Option login_options[] = {
    {"name", 0, "NAME", N_("your name, if a link or an application makes your account")},
    {"email", 0, "ADDRESS", N_("sign in with a password; with a link, set one")},
    {"set-password", 0, "", N_("set or change your password")},
    {"apply", 0, "ORGANISATION", N_("apply to join with a new organisation of this name")},
    {"with-token", 0, "", N_("read a token from standard input, and sign in with it")},
    report_option,
    help_option,
};

constexpr Option token_options[] = {
    {"user", 'u', "NAME", N_("create: the user of the token")},
    {"name", 0, "TEXT", N_("create: what your own token at a platform is for")},
    {"service", 0, "NAME", N_("create or list keys that open this service, and nothing else")},
    {"account", 0, "NAME", N_("create: the local account under which its jobs run at this site (only root)")},
    {"role", 0, "ROLE", N_("create: reader, user (default) or operator")},
    {"expires", 0, "TIME", N_("create: how long the token is valid: 12h, 30d (default), at most 366d")},
    yes_option,
    json_option,
    noheader_option,
    help_option,
};

constexpr Option template_options[] = {
    {"name", 'J', "NAME", N_("the job's name (default: that of the template)")},
    {"account", 'A', "NAME", N_("the budget that pays for the job (default: your default budget)")},
    {"time", 't', "TIME", N_("time limit (default: that of the template)")},
    {"sites", 0, "SITE[,SITE…]", N_("only these sites")},
    {"serve", 0, "NAME", N_("the name of the service, for a template that makes one")},
    {"replicas", 0, "N", N_("how many copies of its server run, for a template that makes a service")},
    {"prefer", 0, "WISH", N_("fastest, cheapest, greenest or local; the default weighs time against cost")},
    {"test-only", 0, "", N_("submit nothing; print which sites offer to run the job, when and at what price")},
    {"parsable", 0, "", N_("print only the job's id")},
    {"wait", 'W', "", N_("wait until the job has ended, and exit with its exit code")},
    json_option,
    help_option,
};

constexpr Option dataset_options[] = {
    {"sites", 0, "LIST",
     N_("add, link: the only other sites that it may go to, or * for all (default: as before, or all)")},
    {"key-file", 0, "FILE", N_("link: a read-only key, which this site and the hosts of jobs will hold")},
    {"no-key", 0, "", N_("link: the bucket is public")},
    {"no-checksums", 0, "", N_("link: go by sizes and times, as objects under SSE-KMS need")},
    {"endpoint", 0, "URL", N_("link: the object store (default: $AWS_ENDPOINT_URL, or Amazon's)")},
    {"region", 0, "NAME", N_("link: the bucket's region (default: $AWS_REGION)")},
    {"user", 'u', "NAME", N_("remove: the owner of the data set (operators)")},
    yes_option,
    json_option,
    noheader_option,
    help_option,
};

constexpr Option workspace_options[] = {
    {"all", 'a', "", N_("list: also those of members and former members (administrators)")},
    {"user", 'u', "NAME", N_("remove: the owner of the workspace (administrators, operators)")},
    yes_option,
    json_option,
    noheader_option,
    help_option,
};

constexpr Option service_options[] = {json_option, noheader_option, help_option};

constexpr Option machine_options[] = {
    {"gpu", 0, "MODEL", N_("the model of its card, or none")},
    {"gpus", 'G', "N", N_("how many cards it has")},
    {"gpu-memory", 0, "SIZE", N_("the least memory of each accelerator: 80G")},
    {"cpus", 'c', "N", N_("how many cores it has")},
    {"mem", 0, "SIZE", N_("its memory: 16G")},
    {"disk", 0, "SIZE", N_("the disk space for what it writes: 100G (default: what its host gives it)")},
    {"image", 0, "REF", N_("its image, as hansa machine images shows it, or none")},
    {"setup", 0, "LINE", N_("a shell line that runs at each start, such as one that installs packages, or none")},
    {"dataset", 0, "NAME", N_("a data set that it reads, or none; repeatable")},
    {"time", 't', "TIME", N_("stop it so long after its start (default 2h)")},
    {"idle", 0, "TIME", N_("stop it after this time without input or work, or never (default 30m)")},
    {"sites", 0, "SITE[,SITE…]", N_("only these sites")},
    {"account", 'A', "NAME", N_("the budget that pays for the job (default: your default budget)")},
    {"restart", 0, "", N_("start: if it runs, save its files and stop it first")},
    yes_option,
    {"test-only", 0, "", N_("submit nothing; print which sites offer to run the job, when and at what price")},
    json_option,
    noheader_option,
    help_option,
};

constexpr Option web_options[] = {
    {"port", 0, "PORT", N_("the loopback port of the page (default: any free one)")},
    {"no-open", 0, "", N_("only print the address; start no browser")},
    help_option,
};

constexpr Option backup_options[] = {
    {"now", 0, "", N_("make an automatic backup now, in backup.folder")},
    report_option,
    help_option,
};

constexpr Option restore_options[] = {
    {"moved", 0, "DIR", N_("keep the site in DIR as it is: its state folder was moved, and no other copy is in use")},
    {"take-over", 0, "DIR", N_("let the restored site in DIR start again after it found its original running")},
    report_option,
    help_option,
};

constexpr Option audit_options[] = {
    {"site", 0, "NAME", N_("the site that wrote the audit log")},
    {"key", 0, "KEY", N_("the identity key of that site, to verify a copy of its audit log")},
    since_option,
    until_option,
    report_option,
    {"noheader", 0, "", N_("print no header")},
    help_option,
};

constexpr std::string_view submit_further =
    N_("Options come from #SBATCH lines, SBATCH_ variables, #HANSA lines and the command line. Later ones\n"
       "override earlier ones.\n"
       "#HANSA lines take the options above. docs/users/sbatch.md lists those of #SBATCH lines; a warning names\n"
       "those that only a host with Slurm can follow.\n"
       "Without SCRIPT, hansa reads the script from standard input.\n"
       "--output GLOB names files to bring back; in #SBATCH lines --output FILE names the stdout file, as in\n"
       "Slurm.\n");

Outcome run_simulate(Context& context, const Args&) {
  return run_helper(context.all, "hansa-simulate");
}

// Gives --json to a verb that reports in sentences, and names its facts with report_json().
template <Outcome (*Run)(Context&, const Args&)>
Outcome with_json_report(Context& context, const Args& args) {
  if (args.has("json")) begin_json_report();
  return Run(context, args);
}

constexpr Option prepare_options[] = {
    {"all-projects", 0, "", N_("agree once to send your personal settings, and to second runs; --forget withdraws it")},
    {"missed", 0, "JOB", N_("send the files that this job missed at another site from now on")},
    {"run", 0, "", N_("really run the job at this site, and watch which files it uses")},
    {"here", 0, "", N_("with --run: run it on this machine instead of as a job")},
    {"for", 0, "TIME", N_("with --run: stop it after this time, such as 90s or 5m")},
    {"vouch", 0, "", N_("say that the job's programs need nothing but its folder and its mounts")},
    {"yes", 0, "", N_("agree without being asked")},
    {"modules", 0, "", N_("send the job's modules along, also if another site has them")},
    {"json", 0, "", N_("only list what the job needs beyond its folder and its mounts, in JSON")},
    {"forget", 0, "", N_("withdraw your consent for this project, and forget its watched runs")}};

constexpr Verb job_verbs[] = {
    {"submit",
     N_("submit a job"),
     "[options] [SCRIPT [arguments]]\n       hansa submit [options] -- COMMAND [arguments]",
     "  hansa submit train.sh\n"
     "  hansa submit --gpus 8 --gpu a100,h800,ascend910b --time 2h --workdir . -- python3 train.py\n"
     "  hansa submit --array 1-100%10 --input data --output 'out/*.png' render.sh\n"
     "  hansa submit --in-place --dependency afterok:wujiang-1042 report.sh\n"
     "  hansa submit --test-only --pflops 2 train.sh\n",
     {},
     run_submit,
     Words::end_options,
     submit_further},
    {"prepare", N_("list what keeps a job at home, and let it go along: writes hansa.toml"),
     "[options] [SCRIPT [arguments]]",
     "  hansa prepare --all-projects\n  hansa prepare --missed 1042\n"
     "  hansa prepare --run render.sh\n  hansa prepare --run --here --for 2m render.sh\n  hansa prepare train.sh\n  "
     "hansa prepare --yes --mount ~/extra train.sh\n",
     prepare_options, run_prepare, Words::raw,
     N_("At another site, a job has three things: a copy of its folder, its mounts, and software.\n"
        "This command finds the mounts and the software that it needs. It sends nothing to another site,\n"
        "and runs nothing without --run. It also takes the options of hansa-sbatch.\n")},
    {"queue", N_("list pending and running jobs"), "[options]",
     "  hansa queue --me\n  hansa queue --state PENDING --noheader\n", list_options, run_queue},
    {"history", N_("list ended jobs, the latest last"), "[options]",
     "  hansa history --me --limit 20\n  hansa history --guests --since yesterday\n  hansa history --user ann --state "
     "FAILED,TIMEOUT "
     "--json\n",
     history_options, run_history},
    {"job", N_("show one job in full"), "ID", "  hansa job wujiang-1042\n", json_options, run_job},
    {"why", N_("show why a job runs at its host, or why it waits: bids, reasons, choice"), "ID",
     "  hansa why wujiang-1042\n", json_options, run_why},
    {"logs", N_("print a job's output, wherever it runs"), "ID [-f] [--tail N]",
     "  hansa logs -f wujiang-1042\n  hansa logs --tail 20 wujiang-1042\n", logs_options, run_logs},
    shell_verb,
    forward_verb,
    ssh_config_verb,
    {"wait", N_("wait until jobs have ended, and exit with their exit code"), "[options] ID…",
     "  hansa wait wujiang-1042 wujiang-1043 && echo both are done\n  hansa wait --timeout 2h wujiang-1042\n",
     wait_options, with_json_report<run_wait>, Words::anywhere,
     N_("If all jobs completed but results are missing or in conflict, hansa names them and exits with 74.\n")},
    {"cancel", N_("cancel pending and running jobs"), "ID… | --user USER | --name NAME | --state STATE | --guests",
     "  hansa cancel wujiang-1042\n  hansa cancel --name train --state PENDING\n"
     "  hansa cancel taihu-7 --reason 'a power supply fails'\n",
     cancel_options, run_cancel},
    {"fetch", N_("write a job's results to a folder, or list them"), "[options] ID [DIR]",
     "  hansa fetch wujiang-1042 results\n"
     "  hansa fetch wujiang-1043_7 task7\n"
     "  hansa fetch wujiang-1042 s3://lab/runs/1042\n"
     "  hansa fetch --list wujiang-1042\n"
     "  hansa fetch --only 'out/*.png' --only run.log wujiang-1042 results\n"
     "  hansa fetch --from-host --list wujiang-1042\n"
     "  hansa fetch --from-host --only 'ckpt/step_900.pt' wujiang-1042 results\n",
     fetch_options, run_fetch, Words::anywhere,
     N_("The default DIR is the job's id. For an array, hansa writes each ended task to DIR/TASK. If it can't\n"
        "fetch some tasks, it names them with the reason and exits with 1. If results of a completed job are\n"
        "missing, it names them and exits with 74.\n"
        "--list, --only and --from-host also work while the job runs: they then show its files as they are now.\n"
        "--from-host reads the job's folder at its host, which keeps it for a while after the end. Without --only\n"
        "it leaves out what is already here and inputs that did not change.\n")},
    {"discard", N_("delete the results and logs of ended jobs at this site"), "ID…", "  hansa discard wujiang-1042\n",
     asking_options, run_discard},
    {"hold", N_("hold pending jobs until hansa release"), "ID…", "  hansa hold wujiang-1042\n", plain_options,
     run_hold},
    {"release", N_("release jobs that are held, or wait for missing or conflicting results"), "ID…",
     "  hansa release wujiang-1042\n", report_options, with_json_report<run_release>},
    {"rerun", N_("give up a job's run and place the job again, or submit an ended job again"), "ID…",
     "  hansa rerun wujiang-1042\n  hansa rerun --continue wujiang-1042\n", rerun_options, with_json_report<run_rerun>,
     Words::anywhere,
     N_("The host stops the old run when it answers. Until then both runs may be alive.\n"
        "An ended job does not change: hansa submits a new job with the same request and prints its id.\n")},
    {"template", N_("list the operator's templates, or submit a job from one"),
     "list | show NAME | submit NAME [FIELD=VALUE…] [options]",
     "  hansa template show train\n  hansa template submit train data=scans epochs=30 --wait\n", template_options,
     run_template},
    {"dataset", N_("add, link, get, list, remove or copy data sets that travel with jobs"),
     "add NAME FOLDER [--sites LIST] | get NAME [FOLDER]\n"
     "       hansa dataset link NAME s3://BUCKET/PREFIX --key-file FILE\n"
     "       hansa dataset list | remove NAME | copy NAME SITE",
     "  hansa dataset add scans ~/scans --sites taihu\n  hansa dataset copy scans taihu\n"
     "  hansa dataset add scans s3://lab/scans\n  hansa dataset remove scans@1\n",
     dataset_options, run_dataset, Words::anywhere,
     N_("Adding a name again makes a new version. NAME@2 names one version.\n"), "list"},
    {"workspace", N_("list, get or remove the homes that your jobs keep"), "list | get NAME [FOLDER] | remove NAME",
     "  hansa workspace get lab\n  hansa workspace remove lab@7\n", workspace_options, run_workspace, Words::anywhere,
     N_("A job with --workspace NAME makes one. NAME@2 names one version.\n"), "list"},
    {"machine", N_("start, stop or extend a development machine, which keeps its files"),
     "[list] | images | create NAME [options] | start NAME [options]\n"
     "       hansa machine stop NAME | extend NAME TIME | remove NAME",
     "  hansa machine create lab --gpu a100 --image listed:pytorch --dataset scans\n  hansa machine extend lab 1h\n"
     "  hansa machine start lab --gpu none\n",
     machine_options, run_machine, Words::anywhere,
     N_("A machine remembers its options for the next start. remove deletes its files too.\n"), "list images"},
    {"services", N_("list, resize or stop your services"), "[list] | show NAME | resize NAME REPLICAS | stop NAME",
     "  hansa services\n  hansa services show chat\n  hansa services resize chat 4\n  hansa services stop chat\n",
     service_options, run_services, Words::anywhere,
     N_("hansa submit --serve NAME starts or updates a service, and hansa token create --service NAME makes a key.\n"),
     "list"},
};

constexpr Verb money_verbs[] = {
    {"quote",
     N_("show what a job would cost at each site, and what its budget has left"),
     "[options] [SCRIPT]",
     "  hansa quote --gpus 8 --time 2h\n  hansa quote -A vision train.sh\n",
     {},
     run_quote,
     Words::end_options,
     N_("The options are those of hansa submit. Nothing is submitted or set aside. An array is priced for one "
        "task.\n")},
    budget_verb,
    charges_verb,
    usage_verb,
    voucher_verb,
    selling_verb,
    rental_verb,
};

constexpr Verb common_verbs[] = {
    {"status", N_("show whether this site is well, what is wrong, since when, and what to do"), "[--json]",
     "  hansa status\n  hansa status > /dev/null || echo look at this site\n", json_options, run_status,
     Words::anywhere,
     N_("The exit code is 0 when the site is well, 1 when it is not, and 69 when its daemon does not answer. Warnings\n"
        "do not change it: they concern other sites.\n")},
    {"sites", N_("list the sites of the federation, as this site sees them"), "[options]",
     "  hansa sites\n  hansa sites --trust\n", sites_options, run_sites},
    {"capacity", N_("list the pools of all sites, and what is free"), "[options]",
     "  hansa capacity --json\n  hansa capacity --since 2026-12 --until 2026-12 --by region\n"
     "  hansa capacity --since 30d --region cn/east/suzhou --model a100\n",
     capacity_options, run_capacity},
    {"web", N_("open the site's web page, signed in as you"), "[options]",
     "  hansa web\n  hansa web --no-open --port 7781\n", web_options, run_web, Words::anywhere,
     N_("The address signs in once, within ten minutes. The page works until you end this command.\n"
        "From another machine: ssh -t -L 7781:127.0.0.1:7781 HOST hansa web --no-open --port 7781\n")},
    {"top", N_("watch sites and jobs in the terminal"), "", "  hansa top\n", plain_options, run_top, Words::anywhere,
     N_("Keys: q quits, Tab shows only jobs or only sites, m only your own jobs; arrows and Page Down scroll.\n")},
    {"simulate", N_("replay a trace of jobs: what would a federation have saved?"), "--jobs FILE [options]",
     "  hansa simulate --jobs jobs.csv --capacity sites.csv --repeat 5 --report report.html\n"
     "  hansa simulate --jobs ours=sacct.txt --capacity ours=sinfo.txt --capacity live\n",
     simulate_options, run_simulate},
    {"version", N_("show the versions of this command and of the daemon"), "", "  hansa version\n", json_options,
     run_version},
};

constexpr Verb platform_verbs[] = {
    {"login", N_("sign in at a platform"), "[ADDRESS | LINK] [options]",
     "  hansa login https://compute.example.org\n  hansa login 'https://compute.example.org/#/join/invite_3f2a…'\n",
     login_options, with_json_report<run_login>, Words::anywhere,
     N_("With an address you sign in by password or identity provider. Later commands go to that site, unless\n"
        "HANSA_SOCKET, HANSA_URL or HANSA_TOKEN is set. The sign-in is stored in ~/.config/hansa/logins.\n")},
    {"logout", N_("end the sign-in of hansa login"), "[ADDRESS]", "  hansa logout\n", plain_options, run_logout},
    {"org", N_("register and manage an organisation at a platform"),
     "[list] | show [ORG] | register NAME --contact TEXT | leave\n"
     "       hansa org members [--org ORG] | invite [NAME] [--org ORG]\n"
     "       hansa org invitations [--org ORG] | withdraw ID [--org ORG]\n"
     "       hansa org role MEMBER ROLE [--org ORG] | link MEMBER [--org ORG]\n"
     "       hansa org remove MEMBER [--org ORG]\n"
     "       hansa org balance [--org ORG]\n"
     "       hansa org usage [--month MONTH] [--since WHEN] [--until WHEN] [--org ORG]\n"
     "       hansa org statement [--month MONTH] [--close] [--org ORG]\n"
     "                           [--csv | --excel | --print [--language en|zh]]\n"
     "       hansa org budget NAME --members NAME[,NAME…] [--org ORG]\n"
     "       hansa org move AMOUNT --to BUDGET [--org ORG]\n"
     "       hansa org pay [AMOUNT] [--org ORG] | requests | dismiss REFERENCE --org ORG\n"
     "       hansa org top-up AMOUNT --org ORG --reference TEXT\n"
     "       hansa org correct ORG --registry-number TEXT\n"
     "       hansa org approve ORG | reject ORG | suspend ORG | sign-ins --org ORG",
     "  hansa org register 'Lakeside Robotics' --contact office@example.org\n"
     "  hansa org approve 'Lakeside Robotics'\n  hansa org invite Mei\n",
     org_options, run_org, Words::amounts,
     N_("An operator's invite without --org is for a newcomer. link signs in a member who has no identity "
        "provider.\n"),
     "list members invitations sign-ins balance requests"},
    {"token", N_("create, list or revoke tokens for the API over TCP"),
     "create [--user NAME] [options] | list | revoke ID",
     "  hansa token create --user ana --expires 30d\n  hansa token create --user screen --role reader\n"
     "  hansa token create --name nightly\n  hansa token create --service chat --name shop\n"
     "  hansa token revoke 3f2a90b1\n",
     token_options, run_token, Words::anywhere,
     N_("A token is printed only once; the site stores its hash. Readers can change nothing. Users can submit\n"
        "jobs and act on their own jobs.\n"),
     "list"},
};

constexpr Verb site_verbs[] = {
    {"init", N_("create a site in a folder (operators)"),
     "DIR --site NAME [options]\n       hansa init --system --site NAME [options]",
     "  hansa init /srv/taihu --site taihu --region cn/east/suzhou --listen tcp://127.0.0.1:7700 \\\n"
     "    --pool name=a100,model=nvidia-a100,nodes=1,accelerators=8,cpus=128,memory_gb=1024,tflops=312,price=6.8\n",
     init_options, run_init},
    {"backup", N_("write a backup of a site, which may be running (operators)"),
     "FILE [DIR]\n       hansa backup --now [DIR]\n       hansa backup verify [FILE | FOLDER]",
     "  hansa backup /backups/taihu-monday\n  hansa backup /backups/taihu-monday /srv/taihu\n  hansa backup verify\n",
     backup_options, run_backup, Words::anywhere,
     N_("DIR is the site's folder (default: that of $HANSA_SOCKET, else /etc/hansa). FILE gets the journal, the\n"
        "configuration, the policy, the keys and the tokens, but no files of jobs. Only its owner may read it.\n")},
    {"restore", N_("restore a site from a backup (operators)"),
     "FILE DIR\n       hansa restore --moved DIR\n       hansa restore --take-over DIR",
     "  hansa restore /backups/taihu-monday /srv/taihu\n", restore_options, run_restore, Words::anywhere,
     N_("Restored jobs wait until all sites have said whether they ran since the backup. Stop the original site\n"
        "for good first.\n")},
    {"policy", N_("check, test or show the policy (operators)"), "check FILE | test [options] | show",
     "  hansa policy check policy.toml\n"
     "  hansa policy test --from wujiang --user ana --gpus 8 --time 2h\n"
     "  hansa policy test --user ana --policy draft.toml\n",
     policy_options, run_policy, Words::anywhere,
     N_("After a change, run hansa reload. If the file has a mistake, the old policy stays in force.\n")},
    {"reload", N_("put the changed configuration and policy in force (operators)"), "[DIR]",
     "  hansa reload\n  hansa reload /srv/taihu\n", json_options, run_reload, Words::anywhere,
     N_("DIR is the site's folder (default: the daemon that other commands ask).\n"
        "If a file has a mistake, hansa names it and fails, and nothing changes.\n")},
    {"audit", N_("list or verify the audit log (operators)"),
     "list [--since WHEN] [--until WHEN] | verify [DIR] [--site NAME] [--key KEY]",
     "  hansa audit list --since 12h\n  hansa audit verify /srv/taihu\n  hansa audit verify copied-log --site taihu "
     "--key 1f9c…\n",
     audit_options, run_audit, Words::anywhere,
     N_("DIR is a site's folder (default: that of $HANSA_SOCKET). With --site and --key, DIR is a copy of the\n"
        "audit log.\n"
        "If a line is invalid, hansa names the first one and exits with 1.\n")},
    {"reclaim", N_("take a pool back from reclaimable jobs (operators)"), "[options] POOL",
     "  hansa reclaim a100\n  hansa reclaim --for 2d a100\n  hansa reclaim --end a100\n", reclaim_options, run_reclaim,
     Words::anywhere, N_("Each job gets its notice once it has had its least run. Firm jobs stay.\n")},
    {"nodes", N_("list this site's nodes and cards, with their jobs and health (operators)"), "[--json]",
     "  hansa nodes\n", json_options, run_nodes},
    {"check", N_("prove with real guest jobs that this site's pools and accelerators work (operators)"),
     "[options] [POOL...]", "  hansa check\n  hansa check --image oci-archive:cann.tar 910b\n", check_options,
     run_check, Words::anywhere,
     N_("Each job loads the vendor's library, counts its cards, and checks a small computation or copy.\n")},
    {"system", N_("publish this site's software, so that its jobs run in it at other sites (operators)"),
     "publish [POOL] | list | withdraw [POOL]",
     "  hansa system publish\n  hansa system publish a100\n  hansa system withdraw\n", system_options, run_system,
     Words::anywhere,
     N_("publish reads a compute node in a job, shows what would leave, and asks. Without POOL, the system is for all\n"
        "pools that have none of their own. [system] in the policy names the sites that may have it, and paths to "
        "keep.\n"),
     "list"},
    {"drain", N_("stop accepting guests and new work at this site, now or at a planned time (operators)"), "[options]",
     "  hansa drain\n  hansa drain --at '2026-12-20 03:00' --until '2026-12-20 06:00'\n  hansa drain --at +2h\n"
     "  hansa drain --wait --reason 'the cooling has failed'\n",
     drain_options, run_drain, Words::anywhere,
     N_("Until a planned time this site goes on, but starts no job whose time limit reaches into it. Jobs that run by\n"
        "then go on. Each --at adds a window, and a drain without --at keeps the windows.\n")},
    {"resume", N_("end a drain; without one, cancel the next maintenance window (operators)"), "[options]",
     "  hansa resume\n", resume_options, run_resume},
};

constexpr Verb federation_verbs[] = {
    {"federation", N_("create a federation, or vote on a sponsor (operators)"), "create NAME | sponsor SITE",
     "  hansa federation create east-china\n  hansa federation sponsor wujiang\n", asking_report_options,
     with_json_report<run_federation>},
    {"invite", N_("print an invitation for one new site (operators)"), "[options]",
     "  hansa invite --site changshu --region cn/east/suzhou --expires 24h\n  hansa invite --region cn/west "
     "--sponsor\n",
     invite_options, run_invite},
    {"join", N_("join a federation with an invitation (operators)"), "LINE", "  hansa join hansa-join-1.…\n",
     report_options, with_json_report<run_join>},
    {"leave", N_("leave the federation (operators)"), "[--now] [--cancel-guests]", "  hansa leave\n", leave_options,
     with_json_report<run_leave>},
    {"ban", N_("keep a site out, at this site only (operators)"), "SITE [--lift | --cancel-guests]",
     "  hansa ban taihu\n", ban_options, with_json_report<run_ban>},
    {"evict", N_("vote to put a site out of the federation (operators)"), "SITE [options]",
     "  hansa evict taihu --reason 'bids and never runs'\n", evict_options, with_json_report<run_evict>},
    {"site", N_("test the connection to a site; handle the jobs of a lost site (operators)"),
     "check SITE [--short]\n       hansa site forget SITE [--even-if-alive]\n       hansa site adopt SITE\n       "
     "hansa "
     "site entrust SITE CUSTODIAN",
     "  hansa site check taihu\n  hansa site forget taihu\n  hansa site adopt wujiang\n  hansa site entrust wujiang "
     "suzhou\n",
     site_options, run_site, Words::anywhere,
     N_("check: print one line that names the step that fails: name, route, key, protocol, certificate, clock,\n"
        "files, bid, job, file.\n"
        "forget: declare SITE dead. Jobs of this site that SITE has are placed again at once, or end if they were\n"
        "cancelled. hansa prints how many of these runs may still be alive. Runs of SITE's own jobs here continue\n"
        "to their end. If SITE comes back, it stops the runs that were given up, and both sites log those that\n"
        "had started. While SITE is alive, hansa refuses to forget it.\n"
        "adopt: make this site the custodian of SITE, which is lost. It collects the records and results of\n"
        "SITE's jobs from the other members. hansa job, fetch and logs then show them here. hansa rerun submits\n"
        "one of them again as a new job.\n"
        "entrust: let CUSTODIAN have what this site holds of SITE's jobs, while SITE is absent.\n")},
    {"key", N_("replace this site's transport key (operators)"), "rotate", "  hansa key rotate\n",
     asking_report_options, with_json_report<run_key>},
    bill_verb,
    lending_verb,
};

constexpr VerbGroup all_verb_groups[] = {
    {N_("For users who run jobs:"), job_verbs},   {N_("For those who pay:"), money_verbs},
    {N_("For everyone:"), common_verbs},          {N_("For users of a platform or of the API:"), platform_verbs},
    {N_("For operators of a site:"), site_verbs}, {N_("For operators in a federation:"), federation_verbs},
};

}  // namespace

std::span<const VerbGroup> verb_groups() {
  return all_verb_groups;
}

}  // namespace hansa::client
