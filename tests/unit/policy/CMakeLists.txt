hansa_test(policy_test SOURCES lineage_test.cpp matching_test.cpp rule_policy_test.cpp LINKS hansa_policy LABELS unit)
