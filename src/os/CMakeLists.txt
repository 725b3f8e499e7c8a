hansa_library(hansa_event_loop SOURCES event_loop.cpp LINKS hansa_types Threads::Threads)
hansa_library(hansa_shares SOURCES shares.cpp fair_workers.cpp LINKS hansa_types Threads::Threads)
hansa_library(hansa_step_log LIGHT SOURCES step_log.cpp LINKS hansa_types)
hansa_library(hansa_subprocess LIGHT SOURCES subprocess.cpp)
