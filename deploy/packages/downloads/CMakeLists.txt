# What a site serves to anybody: the folder `public` beside the programs. No C++ depends on it.
set(public ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/public)
set(top ${CMAKE_SOURCE_DIR})

# Without --strict: a broken link fails the test `docs`, and not the build.
file(GLOB_RECURSE pages CONFIGURE_DEPENDS ${top}/docs/*.md ${top}/docs/*.png ${top}/docs/*.svg ${top}/docs/*.json ${top}/docs/theme/*
  ${top}/deploy/*.md ${top}/src/*.md ${top}/tests/*.md)
file(GLOB top_pages CONFIGURE_DEPENDS ${top}/*.md ${top}/*/README.md)
add_custom_command(OUTPUT ${public}/manual/sections.js
  COMMAND env PYTHONDONTWRITEBYTECODE=1 mkdocs build --quiet -f ${top}/docs/mkdocs.yml -d ${public}/manual
  DEPENDS ${pages} ${top_pages} ${top}/docs/mkdocs.yml
  COMMENT "Building the manual")

set(wheel hansa-${PROJECT_VERSION}-py3-none-any.whl)
configure_file(index.html ${public}/downloads/index.html @ONLY)
configure_file(address.js ${public}/downloads/address.js COPYONLY)
file(GLOB modules CONFIGURE_DEPENDS ${top}/src/python/*.py ${top}/src/python/hansa/*.*)
add_custom_command(OUTPUT ${public}/downloads/${wheel}
  COMMAND rm -f *.whl
  COMMAND python3 ${top}/src/python/wheel_backend.py .
  DEPENDS ${modules}
  WORKING_DIRECTORY ${public}/downloads)

add_custom_command(OUTPUT ${public}/downloads/hansa.tar.gz
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/command.sh ${CMAKE_BINARY_DIR} ${public}/downloads/hansa.tar.gz ${CMAKE_STRIP}
  DEPENDS command.sh ../libraries.sh hansa hansa-init hansa-tls hansa-top hansa-launcher
  COMMENT "Packing the command for its download")

add_custom_target(public_files DEPENDS ${public}/manual/sections.js ${public}/downloads/${wheel} ${public}/downloads/hansa.tar.gz)
add_dependencies(programs public_files)

install(DIRECTORY ${public}/manual DESTINATION lib/hansa/public COMPONENT hansa)
install(DIRECTORY ${public}/downloads DESTINATION lib/hansa/public COMPONENT hansad)
file(CREATE_LINK ../../../lib/hansa/public/manual ${CMAKE_CURRENT_BINARY_DIR}/manual SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/manual DESTINATION share/doc/hansa COMPONENT hansa)
