// `hansa voucher`. The actions for a city government that issues vouchers (key, sign, verify) run in hansa-init.
#pragma once

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/text/listed_period.hpp"

namespace hansa::client {

Outcome run_voucher(Context&, const Args&);

inline constexpr Option voucher_options[] = {
    {"key", 0, "FILE", N_("sign: the city's secret key")},
    {"city", 0, "NAME|KEY", N_("sign: the city's name; verify: its public key")},
    {"origin", 0, "KEY", N_("sign: the platform's key, as hansa voucher list shows it there")},
    {"org", 0, "ID", N_("sign: the id of the organisation at that platform")},
    {"percent", 0, "NUMBER", N_("sign: the city's part of each charge")},
    {"cap", 0, "AMOUNT", N_("sign: the most that the city pays in a calendar year")},
    {"currency", 0, "CURRENCY", N_("sign: the currency of the cap, such as CNY")},
    {"models", 0, "MODEL[,MODEL…]", N_("sign: only runs on these models, or on cpu (default: all)")},
    {"from", 0, "MONTH", N_("sign: the first month (default: this one)")},
    {"since", 0, "WHEN", N_("list: only vouchers that are valid in this month or later")},
    {"until", 0, "MONTH", N_("sign, list: the last month (default for sign: the end of the first year)")},
    {"billed-only", 0, "", N_("sign: only runs with a bill of two owners, so none at the platform's own site")},
    {"covers-margin", 0, "", N_("sign: pay on the platform's selling price, also where the host gets less")},
    {"reference", 0, "TEXT", N_("sign: the city's own number for it")},
    {"year", 0, "YEAR", N_("claim: the runs of this year (default: the current one)")},
    {"month", 0, "MONTH", N_("claim: the runs of this month alone")},
    {"host", 0, "KEY", N_("verify: the identity key of a host whose bills count; repeatable")},
    {"bill", 0, "FILE", N_("verify: a whole bill from its host, to find refunds that were left out; repeatable")},
    yes_option,
    {"json", 0, "", N_("print the daemon's answer in JSON")},
    {"noheader", 'h', "", N_("print no header")},
    {"help", 0, "", N_("print this help")},
};

inline constexpr Verb voucher_verb{
    "voucher",
    N_("sign, add and claim vouchers, with which a city pays a part of each charge"),
    "[list] [--since WHEN] [--until WHEN] | add FILE | withdraw VOUCHER\n"
    "       hansa voucher trust CITY KEY | distrust KEY\n"
    "       hansa voucher claim VOUCHER [--year YEAR | --month MONTH]\n"
    "       hansa voucher key FILE\n"
    "       hansa voucher sign --key FILE --city NAME --origin KEY --org ID\n"
    "                          --percent NUMBER --cap AMOUNT --currency CURRENCY [options]\n"
    "       hansa voucher verify FILE… --city KEY [--host KEY]… [--bill FILE]…",
    "  hansa voucher key suzhou.key\n"
    "  hansa voucher trust Suzhou 5be0…\n"
    "  hansa voucher add voucher.json\n"
    "  hansa voucher claim 9d41c07a33e2b816 > claim.json\n"
    "  hansa voucher verify claim.json --city 5be0… --host 77c4…\n",
    voucher_options,
    run_voucher,
    Words::anywhere,
    N_("key, sign and verify are for the city, and need no daemon. key makes FILE if it is new, and prints its public "
       "key.\n"
       "Verify all claims of a year together: no run may count twice, and no cap may be passed.\n"),
    "list"};

}  // namespace hansa::client
