# Several real daemons on loopback. Each file is one ctest; its own summary names the sentence that failed.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(subject IN ITEMS files file_borders handoff restart forget lost_origin bad_input shares request_memory metrics disk_full versions joining trust_bad_input sbatch script_bytes secrets proxy output requeue checkpoint policy tokens audit_rotation mail tls no_namespaces stops older_copy snapshot backup fetch closed_port configuration software folder commands guests rights markers isolation tools web_api page terminal simulate)
  add_test(NAME federation.${subject} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(federation.${subject} PROPERTIES LABELS integration TIMEOUT 900 COST 50 SKIP_RETURN_CODE 77
    ENVIRONMENT "HANSA_PROGRAMS=${CMAKE_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1")
endforeach()
