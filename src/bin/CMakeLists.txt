# The programs: each parses, wires and runs; nothing else is here.

# The compiler's libraries are in lib/, and in the archive all others too.
# Unlike a RUNPATH, an RPATH covers their own needs and precedes LD_LIBRARY_PATH.
# In the build folder too: CMake would else keep room for it with empty entries, which stand for the current folder.
set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
set(CMAKE_INSTALL_RPATH "$ORIGIN/lib")
add_link_options(-Wl,--disable-new-dtags)
# A layer's library names all that the layer uses. A program loads only those that it calls.
add_link_options(-Wl,--as-needed)
# A libstdc++ that was built for an old glibc refers to these functions weakly. A static program would lack them, and crash.
set(static create join detach once key_create key_delete getspecific setspecific mutex_lock mutex_unlock
  cond_wait cond_signal cond_broadcast cond_destroy rwlock_rdlock rwlock_wrlock rwlock_unlock)
list(TRANSFORM static PREPEND -Wl,--undefined=pthread_)
list(PREPEND static -static)
set(without_libstdcxx -fno-exceptions -U_GLIBCXX_ASSERTIONS -D_GLIBCXX_NO_ASSERTIONS)

add_executable(hansa-shim hansa_shim.cpp)
target_link_libraries(hansa-shim PRIVATE hansa_shim_core)
if(NOT HANSA_SANITIZE)
  target_link_options(hansa-shim PRIVATE ${static})  # one per job: a static program starts more than twice as fast
endif()

add_executable(hansa-launcher hansa_launcher.cpp)
if(NOT HANSA_SANITIZE)
  target_link_options(hansa-launcher PRIVATE ${static} -s -Wl,--gc-sections)
endif()

# They run in any image, so they bring all that they need.
add_executable(hansa-pod hansa_pod.cpp)
target_link_libraries(hansa-pod PRIVATE hansa_pod_core)
add_executable(hansa-loader hansa_loader.cpp)
target_link_libraries(hansa-loader PRIVATE sodium)
target_compile_options(hansa-loader PRIVATE ${without_libstdcxx})  # which would take it past the 1 MiB of a ConfigMap
if(NOT HANSA_SANITIZE)
  target_link_options(hansa-pod PRIVATE ${static})
  target_link_options(hansa-loader PRIVATE -static -s -Wl,--gc-sections)
endif()

# `hansa check` runs it in jobs and images. It loads the vendors' libraries, so it is dynamic, and needs libc alone.
add_executable(hansa-probe ../node/probe/main.cpp)
target_compile_options(hansa-probe PRIVATE ${without_libstdcxx} -fno-sanitize=all
  "$<$<CXX_COMPILER_ID:Clang>:-fno-sanitize-coverage=inline-8bit-counters$<COMMA>pc-table>")
target_link_options(hansa-probe PRIVATE -fno-sanitize=all)
set_target_properties(hansa-probe PROPERTIES INSTALL_RPATH "")

add_executable(hansad)
hansa_units(hansad "hansad/*")
target_compile_definitions(hansad PRIVATE HANSA_VERSION="${PROJECT_VERSION}")
target_link_libraries(hansad PRIVATE hansa_actors hansa_gateway hansa_web PkgConfig::SYSTEMD)

add_executable(hansa-oidc hansa_oidc.cpp)  # beside hansad, which starts it for a sign-in at an identity provider
target_link_libraries(hansa-oidc PRIVATE hansa_oidc)

add_executable(hansa hansa.cpp)
target_link_libraries(hansa PRIVATE hansa_command)
if(NOT HANSA_SANITIZE)
  target_link_options(hansa PRIVATE ${static})  # scripts call it in loops: a static program starts three times as fast
endif()
add_executable(hansa-init)  # beside hansa, which starts it for `hansa init`, backups and more
hansa_units(hansa-init "hansa_init/*")
target_link_libraries(hansa-init PRIVATE hansa_command hansa_site_config)
add_executable(hansa-tls hansa_tls.cpp)  # beside hansa, which starts it for an https address
target_link_libraries(hansa-tls PRIVATE hansa_tls_pipe)
pkg_check_modules(CURSES REQUIRED IMPORTED_TARGET ncursesw)
add_executable(hansa-top hansa_top.cpp)  # beside hansa, which starts it for `hansa top`
target_link_libraries(hansa-top PRIVATE hansa_command PkgConfig::CURSES)
add_executable(hansa-simulate hansa_simulate.cpp)  # likewise
target_link_libraries(hansa-simulate PRIVATE hansa_replay)
add_dependencies(hansa hansa-init)
file(MAKE_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/slurm)
foreach(name IN LISTS slurm_commands)  # Slurm's commands: the same program by other names
  add_custom_command(TARGET hansa POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E create_symlink hansa $<TARGET_FILE_DIR:hansa>/hansa-${name}
    COMMAND ${CMAKE_COMMAND} -E create_symlink ../hansa $<TARGET_FILE_DIR:hansa>/slurm/${name})
endforeach()

hansa_compile(light hansad hansa hansa-init hansa-oidc hansa-pod hansa-shim hansa-simulate)
add_custom_target(demo_programs DEPENDS hansad hansa hansa-init hansa-shim hansa-simulate)
add_custom_target(programs ALL DEPENDS demo_programs hansa-oidc hansa-tls hansa-top hansa-pod hansa-loader hansa-probe)
