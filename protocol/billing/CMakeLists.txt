# By themselves, because the store and the command need no more.
hansa_library(hansa_charges
  SOURCES records/codec.cpp records/proof.cpp records/voucher_rules.cpp records/contract.cpp selling/sale_rules.cpp
  LINKS hansa_wire)
target_include_directories(hansa_charges PRIVATE ${MSGPACK_INCLUDE_DIR})
target_compile_options(hansa_charges PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)  # GCC 12 mistrusts a variant that it inlined

hansa_library(hansa_billing
  SOURCES books/carbon.cpp books/hourly_prices.cpp books/pricing.cpp books/references.cpp
    selling/selling.cpp selling/shown_prices.cpp
    finance/bid_counts.cpp finance/top_up_requests.cpp
    budgets/budget_currencies.cpp budgets/budget_rights.cpp budgets/budgets.cpp budgets/cost_caps.cpp
    budgets/reservations.cpp budgets/vouchers.cpp
    charges/array_costs.cpp charges/bills.cpp charges/booking.cpp charges/booking_doubles.cpp
    charges/booking_returned.cpp charges/booking_sales.cpp charges/charge_lists.cpp charges/funding.cpp
    charges/funding_sales.cpp charges/funding_waits.cpp charges/metering.cpp charges/recovery.cpp
    rentals/rentals.cpp rentals/rented_nodes.cpp
    billing.cpp budget_choice.cpp credit.cpp job_costs.cpp list_sync.cpp list_sync_intake.cpp rental_host.cpp
    rental_views.cpp stranded_money.cpp things_to_do.cpp
    calls/calls.cpp calls/calls_bills.cpp calls/calls_budgets.cpp calls/calls_closing.cpp calls/calls_import.cpp
    calls/calls_organisations.cpp calls/calls_rentals.cpp calls/calls_selling.cpp calls/calls_top_ups.cpp
    calls/calls_vouchers.cpp
  LINKS hansa_charges hansa_copies hansa_handoff hansa_market)
