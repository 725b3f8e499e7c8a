hansa_test(billing_test SOURCES bills_test.cpp budgets_test.cpp charges_test.cpp loans_test.cpp money_test.cpp
  claims_test.cpp finance_test.cpp organisations_test.cpp rentals_test.cpp selling_test.cpp statement_test.cpp vouchers_test.cpp
  books_test.cpp doubles_test.cpp stranded_money_test.cpp
  LINKS hansa_billing_json hansa_simulation hansa_store hansa_identity hansa_policy LABELS unit)
