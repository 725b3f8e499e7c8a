# hansa_embed_text(FILE): writes NAME.inc, which holds the file's text as a string literal of C++.
function(hansa_embed_text path)
  get_filename_component(path ${path} ABSOLUTE)
  get_filename_component(name ${path} NAME_WE)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} text)
  file(CONFIGURE OUTPUT ${HANSA_GENERATED}/${name}.inc CONTENT "R\"text(@text@)text\"\n" @ONLY)
endfunction()
