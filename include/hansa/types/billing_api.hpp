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
  Amount monthly;                     // what a month leaves of it lapses
  Amount overdraft;
  bool is_default = false;  // for its members; else a user's oldest budget is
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
  bool create = false;  // else it must exist, and keeps what is not given
  std::optional<std::vector<std::string>> members;
  std::optional<std::vector<std::string>> accounts;
  std::optional<Amount> monthly;
  std::optional<Amount> overdraft;
  std::optional<bool> is_default;
  std::optional<bool> closed;
};
// The same reference counts once; with another amount it is refused.
struct AddToBudget {
  std::string name;
  Amount amount;
  std::string reference;
};
// Releases what is set aside for runs that were given up, and whose host has not answered.
struct WriteOff {
  std::string name;
  std::optional<JobName> job;  // else all such runs
};
struct ListBudgets {
  std::string name;  // empty: all that the caller may see, without entries and runs
};

struct SetAsideView {
  RunKey run;
  SiteName host;
  std::string user;
  Amount amount;
  bool given_up = false;  // can be written off
};
struct BudgetView {
  Budget budget;
  Month month = 0;
  Amount added;    // all entries
  Amount charged;  // ever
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

// Closes what has no bill yet in the lists that this site writes: one bill for each list and month.
struct CloseBills {
  SiteName peer;    // empty: all
  Month month = 0;  // up to its end; 0: the last month
  WallTime until;   // instead of a month; a time to come means now
  std::string contract;
};
struct SignBill {
  std::string bill;
};
// At the origin, before it signs.
struct ObjectToCharge {
  std::string bill;
  std::uint64_t charge = 0;
  std::string text;
};
// Adds a line for the next bill. The run's sum must stay between zero and the most that it could cost.
struct CorrectCharge {
  std::string bill;
  std::uint64_t charge = 0;
  Amount difference;
  std::string text;
};
// Corrects the job's runs at this site, the last first. Answered by BillingReport::refunded. A repetition counts once.
struct RefundCharge {
  JobName job;
  Amount amount;
  std::string text;
};
// At the site that closed the bill. The same reference counts once.
struct RecordPayment {
  std::string bill;
  std::optional<Amount> amount;  // else all that is open
  std::string reference;
};
// From a file of the other site, with all its charges.
struct ImportBill {
  Bill bill;
  std::vector<SignedCharge> charges;
};
// Answered with BillingReport::lists too.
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
  std::uint64_t acknowledged = 0;  // by the other site
  Amount sum;
  Amount booked;
  Amount unbilled;
  Amount paid;
  bool differs = false;  // the other site has not acknowledged all of it, or it forked within the last week
  bool forked = false;
};
// Of an origin at this host.
struct CreditView {
  SiteName origin;
  Amount unpaid;
  Amount live;  // the most that its runs here can still cost
  std::optional<Amount> limit;
  bool is_gone = false;  // it is no peer of this site any more
};

// --- Organisations. Each call is answered like ShowBalance. Budgets go by their names within the organisation. -------

// One record changes both budgets, so neither a crash nor a restore can leave half of it.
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

// The statements up to this month take no more lines.
struct StatementClosing {
  std::string organisation;
  Month month = 0;
  WallTime at;
  PaymentTerms payment{};  // of that day

  HANSA_FIELDS(organisation, month, at, payment)
};

// Answered by BillingReport::budgets, moves, vouchers and closings.
struct ShowBalance {
  std::string organisation;
};
// A payment, or a refund. The same reference counts once.
struct TopUp {
  std::string organisation;
  Amount amount;
  std::string reference;
};
// Of a month that has ended, and all before it.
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
// The same reference counts once.
struct MoveMoney {
  std::string organisation;
  std::string from;
  std::string to;
  Amount amount;
  std::string reference;
};

// --- Vouchers. Each call is answered by BillingReport::vouchers, and an operator's by cities too. --------------------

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
  bool trusted = false;  // its city
  Amount left;           // of this year's cap, less what is promised to open runs
};

// The daemon's own call, for changes outside the journal that must outlive a restore. The holders keep them sealed.
struct ExchangeChanges {
  std::string changes;               // to seal; may be empty
  std::vector<std::string> applied;  // of those that have returned
};
struct ExchangedChanges {
  bool is_sealed = false;  // false while there is no holder
  std::vector<std::string> returned;
  std::vector<std::string> organisations;  // that have paid in; none until a restored site has heard its peers
  bool awaits_more = false;                // a restored site has still to hear a peer that may hold changes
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
  bool repeated = false;  // the reference or the signature was known: nothing changed
  Amount written_off;
  std::vector<BudgetView> budgets;
  std::vector<BillView> bills;
  std::vector<ListView> lists;
  std::vector<CreditView> credits;
  Month month = 0;  // now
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
  std::vector<StatementClosing> closings;  // by month
  Money refunded;
  SellingPrices selling;
  StorageView storage;                 // of ShowBalance
  std::vector<std::string> unlimited;  // users whom the call took out of their last budget
};

template <class Call>
ApiCall billing_call(Call call) {
  return BillingCall{std::make_shared<const BillingRequest>(BillingRequest{std::move(call)})};
}

}  // namespace hansa
