# Only session.cpp compiles Boost.Beast.
find_package(Boost REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
# The file that describes the API is part of the program that it describes.
set(OPENAPI_FILE ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${OPENAPI_FILE})
file(READ ${OPENAPI_FILE} OPENAPI_TEXT)
configure_file(openapi_text.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp @ONLY)
hansa_library(hansa_gateway
  SOURCES gateway.cpp server.cpp session.cpp event_ring.cpp listen.cpp callers.cpp http.cpp problem.cpp
          routes.cpp routes_submit.cpp submission_size.cpp routes_jobs.cpp routes_files.cpp routes_run_files.cpp routes_site.cpp routes_trust.cpp routes_policy.cpp
          rights.cpp routes_tokens.cpp routes_shares.cpp routes_steps.cpp tls_terminator.cpp tokens.cpp figures_text.cpp
          routes_budgets.cpp routes_bills.cpp routes_charges.cpp billing_figures.cpp routes_balance.cpp routes_vouchers.cpp
          platform_rights.cpp routes_members.cpp routes_organisations.cpp
          routes_sign_in.cpp routes_own_tokens.cpp
          browsers.cpp sign_ins.cpp sign_outs.cpp routes_sessions.cpp routes_page.cpp routes_plain_files.cpp
          front_page.cpp routes_audit.cpp routes_prices.cpp
          routes_download.cpp submit_words.cpp upload_parts.cpp
          connections.cpp reading_budget.cpp route_runner.cpp routes_volumes.cpp routes_uploads.cpp routes_templates.cpp
          ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp
  LINKS hansa_types hansa_shares
  PRIVATE_LINKS hansa_api_json hansa_billing_json hansa_bundle hansa_identity hansa_platform hansa_telemetry hansa_wire Boost::headers OpenSSL::SSL Threads::Threads ZLIB::ZLIB)
