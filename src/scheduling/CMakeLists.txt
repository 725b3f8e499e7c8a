hansa_library(hansa_scheduling UNITS "*/*" LINKS hansa_types absl::btree absl::node_hash_map)
