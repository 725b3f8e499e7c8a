# What the machines hand each other, without the bytes that it becomes.
hansa_library(hansa_messages SOURCES decline_text.cpp messages.cpp LINKS hansa_types)

# msgpack-cxx is headers only; its CMake package goes by different names in different releases.
find_path(MSGPACK_INCLUDE_DIR msgpack/pack.hpp REQUIRED)
hansa_library(hansa_wire
  SOURCES cursor.cpp frame_codec.cpp bulk_codec.cpp value_codec.cpp old_reasons.cpp trust_codec.cpp session.cpp urgency.cpp
  LINKS hansa_messages)
target_include_directories(hansa_wire PRIVATE ${MSGPACK_INCLUDE_DIR})
