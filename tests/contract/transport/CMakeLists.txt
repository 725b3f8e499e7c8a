hansa_test(transport_contract_test
  SOURCES transport_contract_test.cpp recorder.cpp loopback_network.cpp zmq_network.cpp
  LINKS hansa_transport LABELS contract)
hansa_test(zmq_transport_test
  SOURCES zmq_transport_test.cpp zmq_strangers_test.cpp spare_keys_test.cpp recorder.cpp
  LINKS hansa_transport hansa_identity PkgConfig::ZMQ LABELS contract)
