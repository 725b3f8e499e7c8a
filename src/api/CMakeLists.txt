hansa_library(hansa_api_json UNITS "json/*" LINKS hansa_types PRIVATE_LINKS sodium)

# The wrapper of a run links the frames of streams, and nothing else of this layer.
hansa_library(hansa_api LIGHT
  UNITS "stream_frames/*" "bills/*" "job_options/* job_options/*/* job_needs/*"
  LINKS hansa_api_json hansa_base hansa_files)
