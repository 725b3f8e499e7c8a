# By themselves, because the store and the command need no more.
hansa_library(hansa_charges SOURCES codec.cpp proof.cpp LINKS hansa_wire)
target_include_directories(hansa_charges PRIVATE ${MSGPACK_INCLUDE_DIR})
