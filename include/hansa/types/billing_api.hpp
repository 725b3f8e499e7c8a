// What users may ask about budgets, bills and vouchers, and what they are told. protocol/billing/calls/calls.cpp says
// who may make which call.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/charges.hpp"
#include "hansa/types/finance/bid_count.hpp"
#include "hansa/types/finance/selling.hpp"
#include "hansa/types/lending/rental.hpp"
#include "hansa/types/vouchers.hpp"

namespace hansa {

// --- Budgets. Each call is answered by BillingReport::budgets. ------------------------------------------------------

struct Budget {
  std::string name;
  std::string currency;
  std::vector<std::string> members;
  std::vector<std::string> accounts;  // further names that select it with -A
  Amount monthly;                     // the allowance of each month; an unused rest lapses
  Amount overdraft;
  bool is_default = false;  // its members' default budget; without one, a user's oldest budget pays
  bool closed = false;
  WallTime created;
  WallTime changed;

  HANSA_FIELDS(name, currency, members, accounts, monthly, overdraft, is_default, closed, created, changed)
  bool operator==(const Budget&) const = default;
};

// A top-up, or a deduction.
struct BudgetEntry {
  std::string budget;
  std::string reference;
  Amount amount;
  std::string user;
  WallTime at;

  HANSA_FIELDS(budget, reference, amount, user, at)
  bool operator==(const BudgetEntry&) const = default;
};

struct SetBudget {
  std::string name;
  bool create = false;  // false: the budget must exist, and keeps the settings that are not given
  std::optional<std::vector<std::string>> members;
  std::optional<std::vector<std::string>> accounts;
  std::optional<Amount> monthly;
  std::optional<Amount> overdraft;
  std::optional<bool> is_default;
  std::optional<bool> closed;
};
// Adds money to a budget. A repeated reference adds nothing, and is refused if its amount differs.
struct AddToBudget {
  std::string name;
  Amount amount;
  std::string reference;
};
// Frees the money that a budget has set aside for runs which this site gave up, and whose host has not answered.
struct WriteOff {
  std::string name;
  std::optional<JobName> job;  // absent: all given-up runs of the budget
};
struct ListBudgets {
  std::string name;  // empty: all that the caller may see, without entries and runs
};

struct SetAsideView {
  RunKey run;
  SiteName host;
  std::string user;
  Amount amount;
  bool given_up = false;  // the run was given up, so the amount can be written off
};
struct BudgetView {
  Budget budget;
  Month month = 0;
  Amount added;    // the sum of all top-ups and deductions
  Amount charged;  // since the budget was created
  Amount charged_this_month;
  Amount set_aside;
  Amount balance;    // allowance + entries − charges
  Amount available;  // balance + overdraft − set aside
  bool low = false;
  std::uint64_t jobs_waiting = 0;
  std::vector<BudgetEntry> entries;
  std::vector<SetAsideView> runs;  // the first 1,000
};

// --- Bills. Each call is answered by BillingReport::bills. ----------------------------------------------------------

// Makes bills of the unbilled charges in the lists that this site writes: one bill for each list and month.
struct CloseBills {
  SiteName peer;    // empty: all
  Month month = 0;  // bill up to the end of this month; 0: the previous month
  WallTime until;   // instead of `month`; a future time means now
  std::string contract;
};
struct SignBill {
  std::string bill;
};
// Objects to one charge of a bill. Only the origin may do so, and only before it signs the bill.
struct ObjectToCharge {
  std::string bill;
  std::uint64_t charge = 0;
  std::string text;
};
// Adds a correction to the next bill. The run's total must stay between zero and the most that it could cost.
struct CorrectCharge {
  std::string bill;
  std::uint64_t charge = 0;
  Amount difference;
  std::string text;
};
// Refunds a job's runs at this site, the last first. A repetition has no effect. Answered by BillingReport::refunded.
struct RefundCharge {
  JobName job;
  Amount amount;
  std::string text;
};
// Records a payment, at the site that closed the bill. Repeating a reference has no effect.
struct RecordPayment {
  std::string bill;
  std::optional<Amount> amount;  // absent: the whole unpaid amount
  std::string reference;
};
// Imports a bill, with all its charges, from a file that the other site has exported.
struct ImportBill {
  Bill bill;
  std::vector<SignedCharge> charges;
};
// The answer fills BillingReport::lists as well.
struct ListBills {
  std::string bill;  // empty: all
};

struct BillView {
  std::string name;  // "taihu-wujiang-2026-03-1f2e3d"
  ListId list;
  Bill bill;
};
struct ListView {
  ListId id;
  ChargeList list;
  std::uint64_t count = 0;
  std::uint64_t acknowledged = 0;  // how many of the charges the other site has acknowledged
  Amount sum;
  Amount booked;
  Amount unbilled;
  Amount paid;
  bool differs = false;  // the other site lacks some charges, or its copy conflicted within the last week
  bool forked = false;
};
// What one origin owes this host, and its credit limit.
struct CreditView {
  SiteName origin;
  Amount unpaid;
  Amount live;  // the most that its runs here can still cost
  std::optional<Amount> limit;
  bool is_gone = false;  // the origin is no longer a peer of this site
};

// --- Organisations. Each call is answered like ShowBalance. Budgets go by their names within the organisation. -------

// A transfer between two budgets. It is one record, so neither a crash nor a restore can leave half of it.
struct BudgetMove {
  std::string organisation;
  std::string from;
  std::string to;
  std::string reference;
  Amount amount;
  std::string user;
  WallTime at;

  HANSA_FIELDS(organisation, from, to, reference, amount, user, at)
};

// Records that an organisation's monthly statements up to `month` are final. Later charges go into a later statement.
struct StatementClosing {
  std::string organisation;
  Month month = 0;
  WallTime at;
  PaymentTerms payment{};  // the terms of payment on the day of closing

  HANSA_FIELDS(organisation, month, at, payment)
};

// Answered by BillingReport::budgets, moves, vouchers and closings.
struct ShowBalance {
  std::string organisation;
};
// Records an organisation's payment, or a refund if the amount is negative. Repeating a reference has no effect.
struct TopUp {
  std::string organisation;
  Amount amount;
  std::string reference;
};
// Closes the statements of a month that has ended, and of all months before it.
struct CloseStatement {
  std::string organisation;
  Month month = 0;
};
struct SetOwnBudget {
  std::string organisation;
  std::string name;
  bool create = false;
  std::optional<std::vector<std::string>> members;
  std::optional<bool> closed;
};
// Moves money between two budgets of an organisation. Repeating a reference has no effect.
struct MoveMoney {
  std::string organisation;
  std::string from;
  std::string to;
  Amount amount;
  std::string reference;
};

// --- Vouchers, which city governments issue. Answered by BillingReport::vouchers; an operator also gets `cities`.

struct SetCity {
  City city;
};
struct AddVoucher {
  Signed<Voucher> voucher;
};
struct WithdrawVoucher {
  std::string id;
};
struct ListVouchers {
  std::string id;  // empty: all
};

struct VoucherView {
  VoucherRecord record;
  bool trusted = false;  // the operator trusts the city government that issued the voucher
  Amount left;           // this year's cap, less what is used or promised to open runs
};

// Only the daemon makes this call. It backs up changes that the journal does not hold, such as bans and passwords,
// encrypted at peers (the holders). After a restore, the answer has the changes that those peers sent back.
struct ExchangeChanges {
  std::string changes;               // new changes to send to the holders; may be empty
  std::vector<std::string> applied;  // returned changes that the daemon has applied by now
};
struct ExchangedChanges {
  bool is_sealed = false;  // whether any peer keeps encrypted copies for this site
  std::vector<std::string> returned;
  std::vector<std::string> organisations;  // those with a top-up; empty until a restored site has heard its peers
  bool awaits_more = false;                // a restored site still waits for a peer that may hold changes
};

struct BillingRequest {
  std::variant<SetBudget, AddToBudget, WriteOff, ListBudgets, CloseBills, SignBill, ObjectToCharge, CorrectCharge,
               RecordPayment, ListBills, ShowBalance, TopUp, SetOwnBudget, MoveMoney, SetCity, AddVoucher,
               WithdrawVoucher, ListVouchers, ExchangeChanges, ImportBill, OfferRental, AcceptRental, EndRental,
               ListRentals, ListTopUpRequests, RequestTopUp, DismissTopUpRequest, ShowLending, RefundCharge,
               CloseStatement, ShowSelling, SetSelling, ChargeStorage>
      call;
};

struct BillingReport {
  std::string currency;  // of this site
  std::int32_t utc_offset_minutes = 0;
  bool repeated = false;  // the call repeated a known reference or signature, so nothing changed
  Amount written_off;
  std::vector<BudgetView> budgets;
  std::vector<BillView> bills;
  std::vector<ListView> lists;
  std::vector<CreditView> credits;
  Month month = 0;  // the current month
  IdentityKey site_key;
  PaymentTerms payment;
  std::vector<TopUpRequest> top_up_requests;  // the open ones, the oldest first
  std::string next_reference;
  std::vector<BidCount> bids;
  std::map<std::string, std::uint64_t> pool_units;
  std::vector<BudgetMove> moves;
  std::vector<VoucherView> vouchers;
  std::vector<City> cities;
  ExchangedChanges exchanged;
  std::vector<RentalView> rentals;
  std::vector<StatementClosing> closings;  // ordered by month
  Money refunded;
  SellingPrices selling;
  StorageView storage;                 // filled by ShowBalance
  std::vector<std::string> unlimited;  // users whom the call took out of their last budget
};

template <class Call>
ApiCall billing_call(Call call) {
  return BillingCall{std::make_shared<const BillingRequest>(BillingRequest{std::move(call)})};
}

}  // namespace hansa
