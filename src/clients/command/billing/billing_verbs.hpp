#pragma once

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"

namespace hansa::client {

Outcome run_budget(Context&, const Args&);
Outcome run_charges(Context&, const Args&);
Outcome run_usage(Context&, const Args&);
Outcome run_bill(Context&, const Args&);
// Prints the open charges and bills between this site and others, in both directions. Prints nothing without any.
void print_open_accounts(Daemon& daemon);

inline constexpr Option budget_options[] = {
    {"members", 0, "USER[,USER…]", N_("create, change: the users who may spend it")},
    {"monthly", 0, "AMOUNT", N_("create, change: an allowance for each month; what a month leaves of it lapses")},
    {"overdraft", 0, "AMOUNT", N_("create, change: how far the balance may fall below zero")},
    {"accounts", 0, "NAME[,NAME…]", N_("create, change: further names that select it with -A")},
    {"default", 0, "", N_("create, change: it pays for its members' jobs that name no budget")},
    {"no-default", 0, "", N_("change: undo --default")},
    {"reference", 0, "TEXT", N_("add: the number of the order or voucher; the same reference counts once")},
    since_option,
    until_option,
    yes_option,
    {"json", 0, "", N_("print the daemon's answer in JSON")},
    {"noheader", 'h', "", N_("print no header")},
    {"help", 0, "", N_("print this help")},
};

// The order matters: `hansa charges` takes all options but the first, and `hansa usage` all but the last two.
inline constexpr Option usage_options[] = {
    {"by", 0, "WORD[,WORD…]", N_("sum by user, budget, site (or host, origin), pool, month (default: by all)")},
    {"user", 'u', "USER", N_("only jobs of this user")},
    {"me", 0, "", N_("only your own jobs")},
    {"budget", 'A', "NAME", N_("only charges of this budget")},
    {"host", 0, "SITE", N_("only runs at this site")},
    {"origin", 0, "SITE", N_("only jobs from this site")},
    {"pool", 'p', "POOL", N_("only runs in this pool")},
    {"month", 0, "MONTH", N_("only this month: 2026-03")},
    {"from", 0, "MONTH", N_("the first month")},
    {"to", 0, "MONTH", N_("the last month")},
    since_option,
    until_option,
    {"job", 'j', "ID", N_("only this job; not for sums")},
    {"bill", 0, "BILL", N_("the charges of this bill; not for sums (operators)")},
    {"format", 0, "FORMAT",
     N_("table (default), json, csv; or with a record for each charge: focus (FOCUS 1.2), ogf (usage records)")},
    {"json", 0, "", N_("the same as --format json")},
    {"csv", 0, "", N_("the same as --format csv")},
    {"excel", 0, "", N_("CSV with a byte-order mark, so that Excel reads Chinese")},
    {"noheader", 'h', "", N_("print no header")},
    {"help", 0, "", N_("print this help")},
    {"reason", 0, "TEXT", N_("refund: why; the same amount and reason count once (operators)")},
    yes_option,
};

inline constexpr Option bill_options[] = {
    {"month", 0, "MONTH", N_("close: up to the end of this month (default: the last month)")},
    since_option,
    {"until", 0, "TIME", N_("close, list: up to this time: now, 2026-12-20 or '2026-12-20 18:00'")},
    {"contract", 0, "TEXT", N_("close: the number of the contract between the two owners")},
    {"reason", 0, "TEXT", N_("object, correct: why; the other owner reads it")},
    {"reference", 0, "TEXT", N_("paid: the number of the transfer; the same reference counts once")},
    {"language", 0, "en|zh", N_("print: the language of the page")},
    {"key", 0, "KEY", N_("verify: the identity key of a site that must have signed; repeatable")},
    yes_option,
    {"json", 0, "", N_("print the daemon's answer in JSON")},
    {"noheader", 'h', "", N_("print no header")},
    {"help", 0, "", N_("print this help")},
};

inline constexpr Verb budget_verb{
    "budget",
    N_("show budgets; create, top up, change and close them (operators)"),
    "[show [NAME]] [--since WHEN] [--until WHEN] | list\n"
    "       hansa budget create NAME --members USER[,USER…] [options]\n"
    "       hansa budget add NAME AMOUNT --reference TEXT\n"
    "       hansa budget change NAME [options]\n"
    "       hansa budget close NAME | reopen NAME\n"
    "       hansa budget write-off NAME [JOB]",
    "  hansa budget create vision --members ana,mei --monthly 5000\n"
    "  hansa budget add vision 1200.50 --reference PO-2026-114\n"
    "  hansa budget show vision\n",
    budget_options,
    run_budget,
    Words::amounts,
    N_("add with a negative AMOUNT takes money out.\n"
       "write-off frees what is set aside for runs that were given up, and whose host does not answer.\n"),
    "list show"};

inline constexpr Verb charges_verb{"charges",
                                   N_("list what each run has cost"),
                                   "[options] [ID]\n       hansa charges refund JOB AMOUNT --reason TEXT",
                                   "  hansa charges --me --month 2026-03\n  hansa charges wujiang-1042 --json\n",
                                   std::span<const Option>(usage_options).subspan(1),
                                   run_charges,
                                   Words::amounts};

inline constexpr Verb usage_verb{
    "usage",
    N_("sum up or export charges by user, budget, site, pool and month"),
    "[options]",
    "  hansa usage --by budget,month\n  hansa usage --month 2026-03 --format focus > march.csv\n",
    std::span<const Option>(usage_options).first(std::size(usage_options) - 2),
    run_usage};

inline constexpr Verb bill_verb{
    "bill",
    N_("close, sign, print and verify bills between sites (operators)"),
    "[close [SITE]] [--month MONTH | --until TIME] [--contract TEXT]\n"
    "       hansa bill list [--since WHEN] [--until WHEN] | show BILL | sign BILL\n"
    "       hansa bill object BILL CHARGE --reason TEXT\n"
    "       hansa bill correct BILL CHARGE AMOUNT --reason TEXT\n"
    "       hansa bill paid BILL [AMOUNT] --reference TEXT\n"
    "       hansa bill export BILL | print BILL [--language en|zh]\n"
    "       hansa bill import FILE | sign FILE\n"
    "       hansa bill verify FILE [--key KEY]…",
    "  hansa bill close wujiang --contract SZ-2026-07\n"
    "  hansa bill sign taihu-wujiang-2026-03-1f2e3d\n"
    "  hansa bill correct taihu-wujiang-2026-03-1f2e3d 17 -54.40 --reason 'faulty node'\n"
    "  hansa bill print taihu-wujiang-2026-03-1f2e3d --language zh > march.html\n"
    "  hansa bill export taihu-wujiang-2026-03-1f2e3d > march.json\n"
    "  hansa bill verify march.json --key 1f9c… --key 77c4…\n",
    bill_options,
    run_bill,
    Words::amounts,
    N_("The host closes a bill, corrects charges and records payments. The origin may object before it signs.\n"
       "CHARGE is a number in hansa bill show. A correction adds AMOUNT to it, as a line of the next bill.\n"
       "verify needs no daemon. It exits with 1 if the file was changed, or the owner of a KEY has not signed.\n"),
    "list show"};

}  // namespace hansa::client
