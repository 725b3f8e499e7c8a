hansa_library(hansa_event_loop SOURCES event_loop.cpp LINKS hansa_types Threads::Threads)
