# What is released keeps working: README.md. Each recording is a test of its own, on sites of its own.
function(hansa_released_test name)
  hansa_add_test(released.${name} ${Python3_EXECUTABLE} ${ARGN} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(released.${name} PROPERTIES LABELS "integration;released" TIMEOUT 600 COST 20
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endfunction()

file(GLOB releases CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} [0-9]*)
foreach(release IN LISTS releases)
  file(GLOB recordings CONFIGURE_DEPENDS ${release}/recorded/*.txt)
  foreach(recording IN LISTS recordings)
    get_filename_component(name ${recording} NAME_WE)
    hansa_released_test(${release}.${name} replay.py ${recording})
  endforeach()
  hansa_released_test(${release}.openapi openapi.py ${release}/openapi.json ${HANSA_GENERATED}/openapi.json)
  hansa_released_test(${release}.golden golden.py ${CMAKE_SOURCE_DIR}/tests/golden ${release}/golden.sha256)
  hansa_released_test(${release}.order order.py ${CMAKE_SOURCE_DIR} ${release}/order.txt)
endforeach()
hansa_released_test(comparison ${CMAKE_CURRENT_SOURCE_DIR}/test_answers.py)
