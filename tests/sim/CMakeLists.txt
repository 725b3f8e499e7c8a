# Simulated users and faults, and the invariants that must hold under both.
hansa_library(sim_checks
  UNITS "aliases chaos checked_federation clone coverage coverage_counting coverage_gaps coverage_table
    invariant_checker invariant_checker_centres invariant_checker_messages money_checker* owners regions rental_checker
    renters restores scenario topology workload"
  LINKS hansa_simulation)

# Seeded runs of a whole federation in one thread. A failing seed prints the command that repeats it.
add_executable(sim_seeds sim_seeds.cpp)
target_link_libraries(sim_seeds PRIVATE sim_checks)
hansa_compile(light sim_seeds)
set_target_properties(sim_seeds PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_executable(centres_figures EXCLUDE_FROM_ALL centres/figures.cpp)
target_link_libraries(centres_figures PRIVATE sim_checks)

hansa_test(sim_market_test SOURCES hourly_prices_test lending_* max_cost_test sales_* wish* LINKS hansa_bills sim_checks
  LABELS unit SCALE LendingSeeds.* SalesSeeds.* WishSeeds.*)
hansa_test(sim_centres_test SOURCES centres/*_test LINKS sim_checks LABELS unit)
hansa_test(sim_test SOURCES *_test LINKS hansa_backends sim_checks LABELS unit TIMEOUT 1800
  SCALE ClonedSite.* HostileMember* Faults.ALease* Coverage.AStormy*)
set_tests_properties(sim_centres_test sim_test PROPERTIES COST 100)

# seeds_test(NAME COUNT OPTION…): sim.NAME plays the first fifth of these seeds, and sim.NAME.rest the others.
function(seeds_test name count)
  math(EXPR fifth "${count} / 5")
  math(EXPR next "${fifth} + 1")
  math(EXPR rest "${count} - ${fifth}")
  hansa_add_test(sim.${name} sim_seeds --seeds ${fifth} --from 1 ${ARGN})
  hansa_add_test(sim.${name}.rest sim_seeds --seeds ${rest} --from ${next} ${ARGN})
  set_tests_properties(sim.${name} sim.${name}.rest PROPERTIES LABELS unit TIMEOUT 1800)
endfunction()

# Fixed seeds, and some that nobody ran before. Without optimisation, which is many times slower, a few have to do.
if(NOT HANSA_OPTIMISED)
  hansa_add_test(sim.seeds sim_seeds --seeds 10 --from 1)
  hansa_add_test(sim.centres sim_seeds --seeds 4 --from 1 --centres --restores --money)
  hansa_add_test(sim.older_stores sim_test --gtest_filter=HostileMemberAmongOlderStores.*)
  set_tests_properties(sim.older_stores PROPERTIES LABELS "long;more" TIMEOUT 1800)
else()
  seeds_test(seeds 1000)
  seeds_test(restores 500 --restores)
  seeds_test(money 300 --restores --money)
  seeds_test(rentals 100 --restores --money --rentals)
  seeds_test(lending 60 --restores --money --lending)
  seeds_test(missing_links 150 --missing-links)
  seeds_test(missing_links_and_money 75 --missing-links --restores --money)
  seeds_test(centres 60 --centres --restores --money)
  hansa_add_test(sim.fresh sim_seeds --seeds 60 --fresh)
  # Seeds that once broke a promise: a record of a site's earlier life outranked what it said of its store itself, or made
  # its true store pass for an old one.
  foreach(seed IN ITEMS 1795459010157074 1795476812929361 1795488156254785 1795500000001923)
    hansa_add_test(sim.seed_${seed} sim_seeds --seeds 1 --from ${seed})
    set_tests_properties(sim.seed_${seed} PROPERTIES LABELS unit TIMEOUT 600)
  endforeach()
  # An origin counted the room of a run behind a centre after the centre's last sums had come.
  foreach(seed IN ITEMS 322 581)
    hansa_add_test(sim.centres_seed_${seed} sim_seeds --seeds 1 --from ${seed} --restores --centres)
    set_tests_properties(sim.centres_seed_${seed} PROPERTIES LABELS unit TIMEOUT 600)
  endforeach()
  # A restored host opened a rented node to others; a clock that was set after a restart shortened a least run.
  # A host with a full disk denied a run that its journal still had.
  # A node was rented out while a task that had its units still got its folder.
  # A write-off freed the money of a job that was moving.
  foreach(seed IN ITEMS 1089 2046 2763 3022 3009 3276)
    hansa_add_test(sim.rentals_seed_${seed} sim_seeds --seeds 1 --from ${seed} --restores --money --lending --rentals)
    set_tests_properties(sim.rentals_seed_${seed} PROPERTIES LABELS unit TIMEOUT 600)
  endforeach()
  hansa_add_test(sim.an_outdated_store_revokes_nothing sim_seeds --seeds 1 --from 649 --restores --money)
  hansa_add_test(sim.a_lost_hello_blocks_no_budget sim_seeds --seeds 1 --from 3629 --restores --money)
  hansa_add_test(sim.a_late_hello_hides_no_new_store sim_seeds --seeds 1 --from 347 --restores --lending)
  hansa_add_test(sim.a_late_hello_brings_no_old_store_back sim_seeds --seeds 1 --from 979 --restores)
  hansa_add_test(sim.rest_begins_when_all_know_their_links sim_seeds --seeds 1 --from 1087 --missing-links)
  hansa_add_test(sim.two_regions_find_each_other_again sim_seeds --seeds 1 --from 2016 --missing-links --restores --money)
  hansa_add_test(sim.room_that_was_left_aside_is_no_news sim_seeds --seeds 1 --from 2528 --missing-links --restores --money)
  hansa_add_test(sim.a_bid_tells_of_a_new_store sim_seeds --seeds 1 --from 14721 --restores --money)
  hansa_add_test(sim.a_record_alone_revokes_nothing sim_seeds --seeds 1 --from 14968 --restores --money)
  hansa_add_test(sim.an_empty_site_asks_for_its_lists sim_seeds --seeds 1 --from 15042 --restores --money)
  hansa_add_test(sim.a_run_found_ended_is_not_taken_up sim_seeds --seeds 1 --from 79 --centres --restores --money)
  set_tests_properties(sim.fresh sim.an_outdated_store_revokes_nothing sim.a_lost_hello_blocks_no_budget
    sim.a_late_hello_hides_no_new_store sim.a_late_hello_brings_no_old_store_back
    sim.a_bid_tells_of_a_new_store sim.a_record_alone_revokes_nothing sim.an_empty_site_asks_for_its_lists
    PROPERTIES LABELS unit TIMEOUT 600)
endif()
set_tests_properties(sim.seeds PROPERTIES LABELS unit TIMEOUT 1800 COST 100)
