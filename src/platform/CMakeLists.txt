# The public platform: a library for each folder. Their routes are in src/gateway.
file(GLOB parts CONFIGURE_DEPENDS */CMakeLists.txt)
add_library(hansa_platform INTERFACE)
foreach(part IN LISTS parts)
  cmake_path(GET part PARENT_PATH folder)
  cmake_path(GET folder FILENAME name)
  add_subdirectory(${name})
  target_link_libraries(hansa_platform INTERFACE hansa_platform_${name})
endforeach()
