hansa_test(transport_unit_test
  SOURCES link_test.cpp outbox_test.cpp envelope_test.cpp dial_plan_test.cpp names_test.cpp heartbeat_test.cpp
    flow_test.cpp proxy_test.cpp
  LINKS hansa_transport LABELS unit)
