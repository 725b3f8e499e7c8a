pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET GLOBAL libzmq)
hansa_library(hansa_transport
  SOURCES envelope.cpp outbox.cpp link.cpp names.cpp dial_plan.cpp sockets.cpp poller.cpp transport_queue.cpp dialler.cpp listener.cpp
          peer_lane.cpp peers.cpp authenticator.cpp spare_keys.cpp engine.cpp zmq_transport.cpp
          flow.cpp peer_lane_frames.cpp send_window.cpp tunnel.cpp
  LINKS hansa_types hansa_proxy
  PRIVATE_LINKS PkgConfig::SODIUM PkgConfig::ZMQ Threads::Threads)
