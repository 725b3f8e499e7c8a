hansa_library(hansa_handoff
  SOURCES bidder.cpp
    host.cpp host_award.cpp host_cancel.cpp host_end.cpp host_invariants.cpp host_lease.cpp host_notice.cpp host_run.cpp host_spared.cpp
    origin.cpp origin_begin.cpp origin_blocked.cpp origin_checkpoint.cpp origin_datasets.cpp origin_depend.cpp origin_folder.cpp origin_update.cpp origin_forget.cpp origin_hear.cpp origin_invariants.cpp origin_older.cpp origin_place.cpp origin_restored.cpp origin_results.cpp origin_silence.cpp origin_user.cpp
    origin_workspaces.cpp
  LINKS hansa_messages)
