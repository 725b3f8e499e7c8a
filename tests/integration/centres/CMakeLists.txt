# Two regions in network namespaces, joined by their centres. The long form has 7 and 4 sites, and a lost disk.
function(centres_test name script)
  hansa_add_test(centres.${name} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${script} -v ${ARGN})
  set_tests_properties(centres.${name} PROPERTIES LABELS integration TIMEOUT 900 COST 50 SKIP_RETURN_CODE 77
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endfunction()

centres_test(two_regions test_two_regions.py FourSites)
centres_test(two_regions.rest test_two_regions.py ElevenSites)
centres_test(origins_apart test_origins_apart.py)
centres_test(published_system test_published_system.py)
