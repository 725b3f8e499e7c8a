find_package(rapidcheck REQUIRED)
hansa_test(wire_test
  SOURCES codec_test.cpp bounds_test.cpp decline_text_test.cpp golden_test.cpp old_reasons_test.cpp option_texts_test.cpp session_test.cpp urgency_test.cpp
  LINKS hansa_wire LABELS unit)
target_compile_definitions(wire_test PRIVATE HANSA_GOLDEN_DIR="${CMAKE_SOURCE_DIR}/tests/golden/wire")
hansa_test(wire_property_test SOURCES property_test.cpp LINKS hansa_wire rapidcheck LABELS unit)
