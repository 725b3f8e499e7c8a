add_subdirectory(backend)

hansa_test(staging_contract_test SOURCES staging/* ../support/fault_disk LINKS failing_sync hansa_actors LABELS contract)
hansa_test(store_contract SOURCES store/* LINKS failing_sync hansa_site SQLite3::SQLite3 LABELS contract)
hansa_test(score_contract SOURCES score/* LINKS hansa_scheduling rapidcheck LABELS contract)
hansa_test(transport_contract_test SOURCES transport/* LINKS hansa_site PkgConfig::ZMQ LABELS contract)
