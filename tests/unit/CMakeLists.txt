# The folders mirror src/, protocol/ and actors/. A new NAME_test.cpp in one of them needs no line here.
function(unit_test name)
  hansa_test(${name} ${ARGN} LABELS unit)
endfunction()

unit_test(base_test SOURCES base/*/* LINKS failing_sync hansa_base hansa_log)
unit_test(files_test SOURCES files/* files/*/* LINKS hansa_api hansa_scheduling rapidcheck zstd
  SCALE WriteBack.KilledAtAnyMoment*)
unit_test(api_test SOURCES api/*/* LINKS hansa_api)
unit_test(scheduling_test SOURCES scheduling/*/* LINKS hansa_scheduling rapidcheck SCALE EasyScale.*)
unit_test(kubernetes_test SOURCES backends/kubernetes/* backends/kubernetes/*/* LINKS hansa_backends hansa_pod_core OpenSSL::SSL)
unit_test(backends_test SOURCES node/* backends/* backends/*/* LINKS hansa_backends hansa_pod_core PkgConfig::SYSTEMD)
unit_test(staging_test SOURCES site/staging/* LINKS hansa_site)
unit_test(centre_relay_test SOURCES site/centre/* LINKS hansa_site)
unit_test(site_test SOURCES site/*/* site/*/*/* LINKS failing_sync hansa_site hansa_toml SQLite3::SQLite3)
unit_test(platform_test SOURCES platform/*/* LINKS hansa_gateway)

add_library(fake_api STATIC EXCLUDE_FROM_ALL gateway/fake_api.cpp)
hansa_compile(test fake_api)
target_link_libraries(fake_api PUBLIC hansa_types Threads::Threads)
unit_test(gateway_test SOURCES gateway/*_test LINKS failing_sync fake_api hansa_gateway)
target_compile_definitions(gateway_test PRIVATE HANSA_RIGHTS_PAGE="${CMAKE_SOURCE_DIR}/docs/operators/rights.md")

unit_test(command_test SOURCES clients/*/* LINKS fake_api hansa_command hansa_gateway OpenSSL::Crypto
  SCALE Command.AQueueOfManyPages*)
target_compile_definitions(command_test PRIVATE HANSA_BINARY="$<TARGET_FILE:hansa>")
add_dependencies(command_test hansa hansa-tls hansa-top hansa-simulate)

unit_test(actors_test SOURCES actors/* LINKS hansa_actors)

# Not a test: prints the figures that docs/contributors/benchmarks.md quotes.
add_executable(membership_figures EXCLUDE_FROM_ALL
  protocol/membership/figures.cpp protocol/membership/federation.cpp protocol/membership/regions.cpp)
target_link_libraries(membership_figures PRIVATE hansa_protocol)

unit_test(wire_test SOURCES protocol/wire/* LINKS hansa_wire rapidcheck)
unit_test(membership_test
  SOURCES protocol/admission/* protocol/membership/*_test protocol/membership/federation protocol/membership/regions
  LINKS hansa_protocol
  SCALE AdmissionProperty.Books* AdmissionProperty.Members* Gossip.NewsReachesTwoHundred* Gossip.AViewThatDoesNotFit*
    Membership.ViewsConverge* Membership.ASlowMember* Membership.LossAlone*)
unit_test(market_test SOURCES protocol/capacity/* protocol/market/* LINKS hansa_protocol hansa_scheduling SCALE Scale.*)
unit_test(handoff_test SOURCES protocol/copies/* protocol/handoff/* LINKS hansa_protocol SCALE *AHundredThousand*)
unit_test(billing_test SOURCES protocol/billing/* LINKS hansa_simulation hansa_site)
unit_test(controller_test SOURCES protocol/controller/* protocol/conversation/* LINKS sim_checks)

hansa_add_test(docs ${Python3_EXECUTABLE} -B -m unittest discover -s ${CMAKE_CURRENT_SOURCE_DIR}/docs)
set_tests_properties(docs PROPERTIES LABELS unit TIMEOUT 600)

foreach(program IN ITEMS controller_test site_test wire_test)
  target_compile_definitions(${program} PRIVATE HANSA_GOLDEN_DIR="${CMAKE_SOURCE_DIR}/tests/golden")
endforeach()
