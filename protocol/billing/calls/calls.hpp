// The API calls about budgets and bills.
#pragma once

#include "hansa/types/platform_user.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/billing/budgets/budget_rights.hpp"

namespace hansa::billing {

bool only_reads(const BillingRequest& request);
ApiReply answer(Now now, Billing& books, const Caller& caller, const BillingRequest& request, Effects& out);
// Closes the bills with this peer up to the present moment, because one of the two sites leaves the federation.
void close_last_bills(Now now, Billing& books, const SiteName& peer, Effects& out);
// Adds status warnings for lists of charges that conflict with a peer's copy, and for peers awaited after a restore.
void add_problems(Now now, const Billing& books, std::vector<SiteProblem>& problems);

// Carries out one call, after the caller's right to make it was checked. A call that fails changes nothing. Each group
// of operators is defined in one of the files calls_*.cpp.
struct CallHandler {
  Now now;
  Billing& books;
  const Caller& caller;
  Effects& out;
  BillingReport report{};

  Status operator()(const SetBudget& call);
  Status operator()(const AddToBudget& call);
  Status operator()(const WriteOff& call);
  Status operator()(const ListBudgets& call);

  Status operator()(const CloseBills& call);
  Status operator()(const SignBill& call);
  Status operator()(const ObjectToCharge& call);
  Status operator()(const CorrectCharge& call);
  Status operator()(const RecordPayment& call);
  Status operator()(const ListBills& call);
  Status operator()(const ShowLending& call);

  Status operator()(const ListTopUpRequests& call);
  Status operator()(const RequestTopUp& call);
  Status operator()(const DismissTopUpRequest& call);

  Status operator()(const ShowBalance& call);
  Status operator()(const TopUp& call);
  Status operator()(const SetOwnBudget& call);
  Status operator()(const MoveMoney& call);
  Status operator()(const ExchangeChanges& call);

  Status operator()(const SetCity& call);
  Status operator()(const AddVoucher& call);
  Status operator()(const WithdrawVoucher& call);
  Status operator()(const ListVouchers& call);

  Status operator()(const RefundCharge& call);
  Status operator()(const CloseStatement& call);

  Status operator()(const ShowSelling& call);
  Status operator()(const SetSelling& call);
  Status operator()(const ChargeStorage& call);

  Status operator()(const ImportBill& call);

  Status operator()(const OfferRental& call);
  Status operator()(const AcceptRental& call);
  Status operator()(const EndRental& call);
  Status operator()(const ListRentals& call);

 private:
  Status apply(const SetBudget& call);
  Status enter(const AddToBudget& call);
  void settle_requests(const std::string& organisation);
  Status keep(const VoucherRecord& voucher);
  Result<const Bill*> bill_to_change(const std::string& name) const;
  Result<Charge> charge_in(const Bill& bill, std::uint64_t number) const;
  Status add(const Bill& bill, BillAct act);
  Status show(const Bill& bill);
  Status show_repeated(const Bill& bill);
  Status show(const Rental& rental, bool is_repeated = false);
  Result<const Rental*> rental_to_change(const std::string& name) const;
};

// Lists the runs for which the budget has set money aside.
void add_runs(const Billing& books, BudgetView& view);
Error no_budget(const std::string& name);
Error too_many(std::string_view what, std::size_t most);
// Accepts one line of 1 to 256 bytes.
Status check_text(std::string_view field, const std::string& text);
Status check_amount(std::string_view field, Amount amount, Amount least, Amount most);

}  // namespace hansa::billing
