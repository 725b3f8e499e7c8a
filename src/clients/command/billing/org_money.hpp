// The subcommands of `hansa org` that are about money, and what `hansa voucher` shares with them.
#pragma once

#include "src/clients/command/billing/billing_words.hpp"

namespace hansa::client {

Outcome org_balance(Context&, const Args&);
Outcome org_top_up(Context&, const Args&);
Outcome org_budget(Context&, const Args&);
Outcome org_move(Context&, const Args&);
// Also runs `hansa org usage`, which prints only the sums of the statement.
Outcome org_statement(Context&, const Args&);

Outcome org_pay(Context&, const Args&);
Outcome org_requests(Context&, const Args&);
Outcome org_dismiss(Context&, const Args&);

Table vouchers_table(const nlohmann::json& answer);

}  // namespace hansa::client
