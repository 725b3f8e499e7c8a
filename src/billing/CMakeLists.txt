# Budgets, charges and bills in JSON, and the check of an exported bill.
hansa_library(hansa_billing_json LIGHT
  SOURCES bill_file.cpp json_bills.cpp json_budgets.cpp
  LINKS hansa_api_json
  PRIVATE_LINKS hansa_charges hansa_identity)
