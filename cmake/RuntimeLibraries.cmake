# The programs need the libstdc++ of their compiler, which is newer than that of the systems that they run on. So it lies
# in lib/ beside them: in the build folder, in the packages and in the image.
set(HANSA_RUNTIME_LIBRARIES ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/lib)
set(CMAKE_BUILD_RPATH ${HANSA_RUNTIME_LIBRARIES})  # for the tests

block()
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
  file(MAKE_DIRECTORY ${HANSA_RUNTIME_LIBRARIES})
  foreach(name IN ITEMS libstdc++.so.6 libgcc_s.so.1)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${flags} -print-file-name=${name}
      OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    execute_process(COMMAND ${CMAKE_OBJCOPY} --strip-unneeded ${library} ${CMAKE_BINARY_DIR}/${name} COMMAND_ERROR_IS_FATAL ANY)
    file(RENAME ${CMAKE_BINARY_DIR}/${name} ${HANSA_RUNTIME_LIBRARIES}/${name})  # a running program keeps the old one
  endforeach()
endblock()
