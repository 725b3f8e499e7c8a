# Programs link the first unit without the wrapper, and the wrapper needs neither the second nor all of Hansa's types.
hansa_library(hansa_node
  UNITS "run/* accelerators/* channel/*" "shim/run_steps pod_link/*" "shim/* shim/*/*"
  LINKS hansa_api
  PRIVATE_LINKS seccomp sodium yaml)
hansa_embed_text(shim/image/hansa_workspace.py)

hansa_library(hansa_pod_core LIGHT UNITS "pod/*" LINKS hansa_node)
