# Only session.cpp compiles Boost.Beast.
find_package(Boost REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
# The file that describes the API is part of the program that it describes, and the source of its table of routes.
set(OPENAPI_FILE ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
set(ROUTES_SCRIPT ${CMAKE_SOURCE_DIR}/docs/routes.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${OPENAPI_FILE} ${ROUTES_SCRIPT})
execute_process(COMMAND python3 ${ROUTES_SCRIPT} OUTPUT_VARIABLE ROUTE_TABLE COMMAND_ERROR_IS_FATAL ANY)
file(READ ${HANSA_GENERATED}/openapi.json OPENAPI_TEXT)  # with the codes of src/messages
configure_file(routing/openapi.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp @ONLY)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
hansa_library(hansa_gateway
  SOURCES gateway.cpp server.cpp session.cpp event_ring.cpp event_file.cpp http/listen.cpp callers/callers.cpp http/http.cpp
    http/problem.cpp routing/routes.cpp jobs/mount_rules.cpp jobs/routes_submit.cpp jobs/submission_size.cpp jobs/routes_jobs.cpp
    files/routes_files.cpp files/routes_run_files.cpp site/routes_cards.cpp site/routes_site.cpp site/routes_trust.cpp site/routes_policy.cpp site/routes_reload.cpp site/routes_manual.cpp
    routing/rights.cpp people/routes_tokens.cpp jobs/routes_shares.cpp jobs/routes_steps.cpp jobs/stream_socket.cpp http/tls_terminator.cpp
    callers/tokens.cpp site/figures_text.cpp money/routes_budgets.cpp money/routes_bills.cpp money/routes_finance.cpp money/routes_charges.cpp
    money/billing_figures.cpp money/routes_balance.cpp money/routes_rentals.cpp money/routes_selling.cpp money/routes_vouchers.cpp routing/platform_rights.cpp
    people/routes_members.cpp people/routes_organisations.cpp people/routes_sign_in.cpp people/routes_own_tokens.cpp people/routes_passwords.cpp
    http/browsers.cpp callers/sign_ins.cpp callers/sign_outs.cpp people/routes_sessions.cpp site/routes_page.cpp
    files/routes_plain_files.cpp site/front_page.cpp site/routes_audit.cpp money/routes_prices.cpp
    files/routes_download.cpp files/upload_parts.cpp http/connections.cpp http/reading_budget.cpp http/visitor_address.cpp
    routing/route_runner.cpp files/routes_volumes.cpp files/routes_uploads.cpp jobs/routes_templates.cpp
    files/routes_images.cpp files/routes_workspaces.cpp files/routes_dataset_files.cpp files/routes_result_datasets.cpp
    apps/app_heads.cpp apps/app_origins.cpp apps/app_session.cpp apps/routes_apps.cpp apps/body_end.cpp apps/proxy_session.cpp
    serving/routes_services.cpp serving/service_name.cpp serving/service_session.cpp
    jobs/routes_machines.cpp jobs/workspace_copies.cpp site/routes_nodes.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp
  LINKS hansa_types hansa_shares
  PRIVATE_LINKS hansa_stream_frames hansa_api_json hansa_billing_json hansa_bundle hansa_identity hansa_platform hansa_telemetry hansa_wire Boost::headers OpenSSL::SSL sodium Threads::Threads ZLIB::ZLIB)
