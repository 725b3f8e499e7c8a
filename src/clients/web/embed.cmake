# Writes page_files.cpp from the built page in the current folder.
set(source "#include \"src/clients/web/page_files.hpp\"\nstd::map<std::string_view, std::string_view> hansa::page_files() {\nreturn {\n")
file(GLOB scripts RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} dist/scripts/*.js)
foreach(file IN ITEMS index.html icon.svg dist/app.js dist/app.css terminal.html dist/terminal.js dist/terminal.css ${scripts})
  file(READ ${file} text)
  string(REGEX REPLACE "dist/|index.html|[.]html" "" path ${file})
  string(APPEND source "{\"/${path}\", R\"page(${text})page\"},\n")
endforeach()
file(WRITE page_files.cpp "${source}};\n}\n")
