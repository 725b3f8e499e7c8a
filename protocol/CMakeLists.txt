# Nothing here links CAF, ZeroMQ or SQLite.
find_path(MSGPACK_INCLUDE_DIR msgpack/pack.hpp REQUIRED)  # headers only; its CMake package has several names

# What adapters need without a controller: messages and records as bytes, and the count of early failures.
hansa_library(hansa_wire
  UNITS "wire/* billing/records/* billing/selling/sale_rules centre/passage centre/hidden_names controller/api/early_failures"
  LINKS hansa_types)
target_include_directories(hansa_wire PRIVATE ${MSGPACK_INCLUDE_DIR})

hansa_library(hansa_protocol
  UNITS
    "admission/* membership/*"
    "capacity/* market/*"
    "handoff/* handoff/jobs/* copies/*"
    "centre/*"
    "billing/* billing/calls/* billing/rentals/*"
    "billing/*/*"
    "controller/* controller/custody/* controller/trust/*"
    "controller/api/* controller/policy/* controller/shares/*"
    "controller/*/*"
  LINKS hansa_wire absl::btree)
