# The pure brain. Nothing here links CAF, ZeroMQ or SQLite; only wire/ knows msgpack.
foreach(box IN ITEMS wire admission membership capacity market handoff copies billing controller)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${box}/CMakeLists.txt)
    add_subdirectory(${box})
  endif()
endforeach()
