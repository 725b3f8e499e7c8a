hansa_test(sealed_test SOURCES changes_test.cpp revocations_test.cpp LINKS hansa_sealed LABELS unit)
