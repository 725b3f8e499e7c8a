# By themselves, for the wrapper of a run.
hansa_library(hansa_stream_frames LIGHT UNITS "stream_frames/*" LINKS hansa_essentials)

hansa_library(hansa_api_json UNITS "json/*" LINKS hansa_types PRIVATE_LINKS sodium)
hansa_library(hansa_api LIGHT
  UNITS "job_options/* job_options/*/* job_needs/*"
  LINKS hansa_api_json hansa_files hansa_stream_frames)

# Apart, because the static programs need neither signatures nor the wire format.
hansa_library(hansa_bills LIGHT UNITS "bills/*" LINKS hansa_api_json hansa_base)
