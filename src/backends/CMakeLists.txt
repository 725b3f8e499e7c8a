add_subdirectory(shared)
add_subdirectory(wrapper)

# Every other folder is a backend, whose library is hansa_backend_FOLDER.
file(GLOB backends RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */CMakeLists.txt)
list(TRANSFORM backends REPLACE "/.*" "")
list(REMOVE_ITEM backends shared wrapper)
foreach(backend IN LISTS backends)
  add_subdirectory(${backend})
endforeach()

list(TRANSFORM backends PREPEND hansa_backend_)
hansa_library(hansa_backends LIGHT SOURCES registry.cpp LINKS ${backends})
