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
// Adds problems for forked lists, and for peers that a restored site still waits for.
void add_problems(Now now, const Billing& books, std::vector<SiteProblem>& problems);

// Carries out one call, after the caller's right to make it was checked. A call that fails changes nothing.
struct CallHandler {
  Now now;
  Billing& books;
  const Caller& caller;
  Effects& out;
  BillingReport report{};

  // calls_budgets.cpp
  Status operator()(const SetBudget& call);
  Status operator()(const AddToBudget& call);
  Status operator()(const WriteOff& call);
  Status operator()(const ListBudgets& call);

  // calls_bills.cpp
  Status operator()(const CloseBills& call);
  Status operator()(const SignBill& call);
  Status operator()(const ObjectToCharge& call);
  Status operator()(const CorrectCharge& call);
  Status operator()(const RecordPayment& call);
  Status operator()(const ListBills& call);
  Status operator()(const ShowLending& call);

  // calls_top_ups.cpp
  Status operator()(const ListTopUpRequests& call);
  Status operator()(const RequestTopUp& call);
  Status operator()(const DismissTopUpRequest& call);

  // calls_organisations.cpp
  Status operator()(const ShowBalance& call);
  Status operator()(const TopUp& call);
  Status operator()(const SetOwnBudget& call);
  Status operator()(const MoveMoney& call);
  Status operator()(const ExchangeChanges& call);

  // calls_vouchers.cpp
  Status operator()(const SetCity& call);
  Status operator()(const AddVoucher& call);
  Status operator()(const WithdrawVoucher& call);
  Status operator()(const ListVouchers& call);

  // calls_closing.cpp
  Status operator()(const RefundCharge& call);
  Status operator()(const CloseStatement& call);

  // calls_selling.cpp
  Status operator()(const ShowSelling& call);
  Status operator()(const SetSelling& call);
  Status operator()(const ChargeStorage& call);

  // calls_import.cpp
  Status operator()(const ImportBill& call);

  // calls_rentals.cpp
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

Error no_budget(const std::string& name);
Error too_many(std::string_view what, std::size_t most);
// Accepts one line of 1 to 256 bytes.
Status check_text(std::string_view field, const std::string& text);
Status check_amount(std::string_view field, Amount amount, Amount least, Amount most);

}  // namespace hansa::billing
