hansa_test(billing_test SOURCES bills_test.cpp budgets_test.cpp charges_test.cpp money_test.cpp
  LINKS hansa_simulation hansa_identity LABELS unit)
