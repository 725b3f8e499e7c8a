hansa_test(admission_test
  SOURCES town.cpp joining_test.cpp standing_test.cpp hostile_test.cpp property_test.cpp years_test.cpp
  LINKS hansa_admission hansa_wire
  LABELS unit
  SCALE AdmissionProperty.Books* AdmissionProperty.Members*)
