# Budgets, charges, bills, statements and vouchers in JSON, and the checks of exported bills and claims.
hansa_library(hansa_billing_json LIGHT
  SOURCES bill_file.cpp json_bills.cpp json_budgets.cpp signed_json.cpp statement.cpp statement_charges.cpp
    claim.cpp claim_check.cpp claim_file.cpp json_vouchers.cpp sold_charges.cpp
    lending_report.cpp paper.cpp period_usage.cpp
  LINKS hansa_api_json
  PRIVATE_LINKS hansa_charges hansa_identity)
