hansa_library(hansa_policy SOURCES lineage.cpp matching.cpp prices.cpp image_rules.cpp rule_policy.cpp LINKS hansa_types)
