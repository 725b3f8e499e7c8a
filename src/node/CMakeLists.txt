# What needs all of Hansa's types, which the wrapper does not link.
hansa_library(hansa_node UNITS "shim/run_steps pod_link/*" LINKS hansa_api hansa_shim_core)

hansa_library(hansa_shim_core
  UNITS "run/* accelerators/* channel/*" "shim/* shim/*/*"
  LINKS hansa_stream_frames
  PRIVATE_LINKS seccomp sodium yaml -l:libfuse3.a)  # always the archive: the daemon needs no libfuse at run time
hansa_embed_text(shim/image/hansa_workspace.py)

hansa_library(hansa_pod_core LIGHT UNITS "pod/*" LINKS hansa_node)
