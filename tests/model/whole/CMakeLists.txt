# Billing, compiled a second time with rules that can be taken out. The linker takes these objects before the library's.
get_target_property(billing_sources hansa_billing SOURCES)
list(TRANSFORM billing_sources PREPEND ${CMAKE_SOURCE_DIR}/protocol/billing/)
add_library(model_billing OBJECT ${billing_sources})
target_compile_definitions(model_billing PUBLIC HANSA_PLANTED_MONEY_FAULTS)
target_link_libraries(model_billing PUBLIC hansa_charges hansa_copies hansa_handoff)

# Likewise the planner.
get_target_property(planner_sources hansa_planner SOURCES)
list(TRANSFORM planner_sources PREPEND ${CMAKE_SOURCE_DIR}/src/scheduling/planner/)
add_library(model_planner OBJECT ${planner_sources})
target_compile_definitions(model_planner PUBLIC HANSA_PLANTED_CLAIM_FAULTS)
target_link_libraries(model_planner PUBLIC hansa_planner)

# Two whole controllers through every run with a bounded number of twists.
add_executable(model_whole model_whole.cpp scene.cpp story.cpp $<TARGET_OBJECTS:model_handoff>)
target_link_libraries(model_whole PRIVATE model_billing model_planner model_handoff sim_checks)
hansa_compile(light model_billing model_planner model_whole)
set_target_properties(model_whole PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

if(NOT HANSA_OPTIMISED)
  return()
endif()
hansa_add_test(model.whole model_whole --twists 1)
hansa_add_test(model.planted_money model_whole --planted)
hansa_add_test(model.planted_lending model_whole --planted-lending)
set_tests_properties(model.whole model.planted_money PROPERTIES LABELS long TIMEOUT 3600 COST 100)
# CI has time for three of those stories: a handoff, a loan, and a restore with money.
foreach(scene IN ITEMS away reclaim forgotten)
  hansa_add_test(model.story_${scene} model_whole --twists 1 --scene ${scene})
endforeach()

# Stories of two twists that once broke a promise.
hansa_add_test(model.a_site_with_room_again_says_so model_whole --scene lease --with power-cut:1:5 --with fill-disk:1:47)
hansa_add_test(model.a_site_restored_as_drained_offers_no_units model_whole --scene home --with drain:0:3 --with back-up:0:12)
hansa_add_test(model.a_snapshot_ends_no_job_of_a_lost_host model_whole --scene lease --with lose-disk:1:8 --with snapshot:0:13)
hansa_add_test(model.a_snapshot_cancels_no_completed_job model_whole --scene away --with snapshot:0:28 --with cancel:0:56)
hansa_add_test(model.a_snapshot_asks_again_for_its_marks model_whole --scene array --with snapshot:0:81 --with lose-all:0:130)
hansa_add_test(model.a_holder_with_a_new_disk_gets_a_mark model_whole --scene home --with snapshot:0:6 --with lose-disk:1:30)
hansa_add_test(model.a_replaced_journal_runs_nothing_again model_whole --scene array --with snapshot:0:9 --with restore:0:17)
hansa_add_test(model.a_restore_outdates_a_recent_snapshot model_whole --scene home --with snapshot:0:12 --with restore:0:25)
hansa_add_test(model.a_clone_of_an_unmarked_journal_waits model_whole --scene away --with lose-disk:1:11 --with clone:1:46)
hansa_add_test(model.a_clone_hears_its_mark_from_a_restored_site model_whole --scene overflow --with restore:0:24 --with clone:1:27)
hansa_add_test(model.a_restored_site_awaits_charges_across_a_restart model_whole --scene forgotten --with restore:0:19 --with kill:0:45)
