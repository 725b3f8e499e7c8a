hansa_library(hansa_admission
  SOURCES trust_book.cpp standing.cpp admissions.cpp admissions_enrol.cpp admissions_gossip.cpp admissions_absence.cpp
  LINKS hansa_wire)
