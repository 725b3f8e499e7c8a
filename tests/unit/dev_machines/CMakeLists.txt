hansa_test(dev_machines_test SOURCES machine_limit_test.cpp LINKS hansa_dev_machines LABELS unit)
