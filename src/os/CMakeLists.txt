hansa_library(hansa_event_loop SOURCES event_loop.cpp LINKS hansa_types Threads::Threads)
hansa_library(hansa_shares SOURCES share_holder.cpp shares.cpp fair_queue.cpp fair_workers.cpp shared_resources.cpp
  LINKS hansa_types Threads::Threads)
hansa_library(hansa_step_log LIGHT SOURCES step_log.cpp LINKS hansa_types)
hansa_library(hansa_subprocess LIGHT SOURCES subprocess.cpp)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
hansa_library(hansa_proxy LIGHT SOURCES proxy.cpp LINKS hansa_types PRIVATE_LINKS PkgConfig::SODIUM)
