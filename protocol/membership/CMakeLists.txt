hansa_library(hansa_membership
  SOURCES options.cpp dissemination.cpp view.cpp probing.cpp membership.cpp links.cpp membership_probe.cpp gossip_intake.cpp
          gossip_output.cpp judgement.cpp refutation.cpp push_pull.cpp
  LINKS hansa_messages)
