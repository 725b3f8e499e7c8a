find_package(absl REQUIRED)
hansa_library(hansa_market
  SOURCES options.cpp admission.cpp aims.cpp explanation.cpp order_book.cpp passing_over.cpp reputation.cpp promises.cpp call.cpp
          market.cpp market_ask.cpp market_choose.cpp market_compare.cpp market_explain.cpp market_scan.cpp
  LINKS hansa_capacity hansa_messages absl::btree)
