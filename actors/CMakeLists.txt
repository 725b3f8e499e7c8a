find_package(CAF 0.17...<0.18 REQUIRED)  # actors/caf.hpp says what later versions lack
find_package(absl REQUIRED)
hansa_library(hansa_actors
  SOURCES adapter_actors.cpp committer.cpp controller_actor.cpp controller_client.cpp failure.cpp link_actor.cpp outbox.cpp run_log.cpp runtime.cpp store_actor.cpp system.cpp
  LINKS hansa_controller hansa_wire hansa_store hansa_staging hansa_telemetry hansa_service CAF::core)
