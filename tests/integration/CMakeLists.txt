# Several real daemons on loopback. Each SUBJECT/test_NAME.py is the ctest SUBJECT.NAME.
set(environment "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
foreach(subject IN ITEMS jobs files sandbox money platform page operations)
  file(GLOB suites CONFIGURE_DEPENDS ${subject}/test_*.py)
  foreach(suite IN LISTS suites)
    string(REGEX REPLACE ".*/test_(.*)[.]py$" "${subject}.\\1" name ${suite})
    hansa_add_test(${name} ${Python3_EXECUTABLE} ${suite} -v)
    set_tests_properties(${name} PROPERTIES LABELS integration TIMEOUT 900 COST 50 SKIP_RETURN_CODE 77
      ENVIRONMENT "${environment}")
  endforeach()
endforeach()
# It needs up to seven minutes of CPU time, and the other tests may leave it a third of a core.
set_tests_properties(page.page PROPERTIES TIMEOUT 2400 COST 100)

hansa_add_test(operations.replayed_month ${Python3_EXECUTABLE} ${CMAKE_SOURCE_DIR}/tests/bench/capacity_history.py --brief)
set_tests_properties(operations.replayed_month PROPERTIES LABELS integration TIMEOUT 900 ENVIRONMENT "${environment}")

# The other folders register their tests themselves.
file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list IN LISTS lists)
  cmake_path(GET list PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()
