# What the command, the daemon and the wrapper share.
hansa_library(hansa_stream_frames LIGHT SOURCES frames/frames.cpp frames/websocket.cpp LINKS hansa_reasons)

hansa_library(hansa_streams LIGHT
  SOURCES relay/lane_message.cpp relay/stream_end.cpp relay/stream_service.cpp relay/stream_table.cpp
    relay/stream_table_host.cpp relay/stream_table_origin.cpp
  LINKS hansa_stream_frames hansa_event_loop hansa_shares
  PRIVATE_LINKS hansa_service hansa_transport)
