# Two whole controllers through every run with a bounded number of twists.
add_executable(model_whole model_whole.cpp scene.cpp story.cpp)
target_link_libraries(model_whole PRIVATE sim_checks)
set_target_properties(model_whole PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_test(NAME model.whole COMMAND model_whole --twists 1)
set_tests_properties(model.whole PROPERTIES LABELS long TIMEOUT 900)

# Stories of two twists that once broke a promise.
add_test(NAME model.a_site_with_room_again_says_so COMMAND model_whole --scene lease --with power-cut:1:5 --with fill-disk:1:47)
add_test(NAME model.a_snapshot_ends_no_job_of_a_lost_host COMMAND model_whole --scene lease --with lose-disk:1:8 --with snapshot:0:13)
