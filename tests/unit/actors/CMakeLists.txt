hansa_test(actors_test
  SOURCES asking_thread_test.cpp commit_delay_test.cpp committer_test.cpp intake_test.cpp invariant_test.cpp
    link_actor_test.cpp outbox_test.cpp runtime_test.cpp system_test.cpp
  LINKS hansa_actors hansa_clock hansa_placement hansa_planner hansa_types Threads::Threads
  LABELS unit)
