# What is installed, and the packages: `cmake --install build`, `./dev package`.
#
# The programs lie together in lib/hansa, where each finds those that it starts; links to them are in bin and sbin.
include(GNUInstallDirs)
set(package_data ${CMAKE_CURRENT_BINARY_DIR})
set(manual ${package_data}/manual)
file(MAKE_DIRECTORY ${package_data}/completions)

set(HANSA_NATIVE_PROGRAMS ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} CACHE PATH "In a cross build: programs that run here, for their help")
add_custom_command(OUTPUT ${manual}/man1/hansa.1
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/manual.py ${HANSA_NATIVE_PROGRAMS} ${manual} ${PROJECT_VERSION}
  DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/manual.py hansa hansa-init hansa-simulate hansad
  COMMENT "Writing man pages and completions")
add_custom_target(manual DEPENDS ${manual}/man1/hansa.1)
add_dependencies(programs manual hansa-launcher)

# link_program FOLDER NAME PROGRAM COMPONENT
function(link_program folder name program component)
  file(MAKE_DIRECTORY ${package_data}/${folder})
  file(CREATE_LINK ../lib/hansa/${program} ${package_data}/${folder}/${name} SYMBOLIC)
  install(FILES ${package_data}/${folder}/${name} DESTINATION ${folder} COMPONENT ${component})
endfunction()

# For libraries.sh: whose libraries the programs need.
file(WRITE ${package_data}/target "${CMAKE_LIBRARY_ARCHITECTURE}\n${CMAKE_SYSROOT}\n")

install(TARGETS hansa hansa-init hansa-tls hansa-top hansa-simulate RUNTIME DESTINATION lib/hansa COMPONENT hansa)
install(DIRECTORY ${HANSA_RUNTIME_LIBRARIES} DESTINATION lib/hansa COMPONENT hansa)
install(FILES ${CMAKE_SYSROOT}/usr/share/doc/libstdc++6/copyright DESTINATION share/doc/hansa
  RENAME copyright.gcc COMPONENT hansa OPTIONAL)
link_program(bin hansa hansa hansa)
foreach(name IN LISTS slurm_commands)
  link_program(bin hansa-${name} hansa-${name} hansa)
  file(CREATE_LINK hansa ${package_data}/hansa-${name} SYMBOLIC)
  install(FILES ${package_data}/hansa-${name} DESTINATION lib/hansa COMPONENT hansa)
endforeach()
install(DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/slurm DESTINATION lib/hansa COMPONENT hansa)
install(DIRECTORY ${manual}/man1 DESTINATION ${CMAKE_INSTALL_MANDIR} COMPONENT hansa)
install(FILES ${manual}/completions/bash/hansa DESTINATION share/bash-completion/completions COMPONENT hansa)
foreach(name IN LISTS slurm_commands)
  file(CREATE_LINK hansa ${package_data}/completions/hansa-${name} SYMBOLIC)
endforeach()
install(DIRECTORY ${package_data}/completions/ DESTINATION share/bash-completion/completions COMPONENT hansa)
install(FILES ${manual}/completions/zsh/_hansa DESTINATION share/zsh/vendor-completions COMPONENT hansa)
install(FILES ${manual}/completions/fish/hansa.fish DESTINATION share/fish/vendor_completions.d COMPONENT hansa)

install(TARGETS hansad hansa-oidc hansa-shim hansa-pod hansa-loader hansa-probe RUNTIME DESTINATION lib/hansa COMPONENT hansad)
link_program(sbin hansad hansad hansad)
install(DIRECTORY ${manual}/man5 ${manual}/man8 DESTINATION ${CMAKE_INSTALL_MANDIR} COMPONENT hansad)
install(FILES hansad.service DESTINATION lib/systemd/system COMPONENT hansad)
install(FILES sysusers.conf DESTINATION lib/sysusers.d RENAME hansad.conf COMPONENT hansad)
install(FILES tmpfiles.conf DESTINATION lib/tmpfiles.d RENAME hansad.conf COMPONENT hansad)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/deploy/monitoring DESTINATION share/doc/hansad COMPONENT hansad)
foreach(component IN ITEMS hansa hansad)
  install(FILES ${CMAKE_SOURCE_DIR}/LICENSE DESTINATION share/doc/${component} RENAME copyright COMPONENT ${component})
endforeach()
# The static wrapper has these libraries inside.
install(FILES ${CMAKE_SYSROOT}/usr/share/doc/libseccomp2/copyright DESTINATION share/doc/hansad
  RENAME copyright.libseccomp COMPONENT hansad OPTIONAL)
install(FILES ${CMAKE_SYSROOT}/usr/share/doc/libfuse3-dev/copyright DESTINATION share/doc/hansad
  RENAME copyright.libfuse COMPONENT hansad OPTIONAL)

add_subdirectory(downloads)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME hansa)
set(CPACK_PACKAGE_VENDOR "Hansa")
set(CPACK_PACKAGE_CONTACT "Hansa <hansa@localhost>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL hansa hansad)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
list(PREPEND CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${HANSA_RUNTIME_LIBRARIES})
set(CPACK_COMPONENT_HANSA_DESCRIPTION "Submit jobs to a federation of data centres and follow them")
set(CPACK_DEBIAN_HANSA_PACKAGE_NAME hansa)
set(CPACK_DEBIAN_HANSA_PACKAGE_SECTION utils)
set(CPACK_DEBIAN_HANSA_PACKAGE_DEPENDS tzdata)  # for a policy's time_zone; hansad gets it through this package
set(CPACK_DEBIAN_HANSA_PACKAGE_RECOMMENDS "skopeo, squashfs-tools, strace")
set(CPACK_DEBIAN_HANSA_PACKAGE_SUGGESTS rclone)
set(CPACK_COMPONENT_HANSAD_DESCRIPTION "The daemon of one site in a federation of data centres")
set(CPACK_DEBIAN_HANSAD_PACKAGE_NAME hansad)
set(CPACK_DEBIAN_HANSAD_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_HANSAD_PACKAGE_DEPENDS "hansa (>> 0.5.0), passwd")  # for its libstdc++
set(CPACK_DEBIAN_HANSAD_PACKAGE_CONTROL_EXTRA
  "${CMAKE_CURRENT_SOURCE_DIR}/postinst;${CMAKE_CURRENT_SOURCE_DIR}/prerm;${CMAKE_CURRENT_SOURCE_DIR}/postrm")
set(CPACK_DEBIAN_HANSAD_PACKAGE_RECOMMENDS "skopeo, squashfs-tools, umoci, bubblewrap, slirp4netns, e2fsprogs")
set(CPACK_DEBIAN_HANSAD_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
