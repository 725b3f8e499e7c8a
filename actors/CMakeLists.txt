find_package(CAF 0.17...<0.18 REQUIRED)  # actors/caf.hpp says what later versions lack
hansa_library(hansa_actors UNITS "*" LINKS hansa_site CAF::core)
