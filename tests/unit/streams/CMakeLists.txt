hansa_test(streams_test SOURCES frames_test.cpp stream_table_test.cpp LINKS hansa_streams LABELS unit)
