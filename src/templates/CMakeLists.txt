# The operator's catalogue of templates, and the jobs that are made of them.
find_package(nlohmann_json REQUIRED)
hansa_library(hansa_templates LIGHT
  SOURCES catalogue.cpp catalogue_file.cpp command.cpp fields.cpp template_job.cpp
  LINKS hansa_types hansa_job_description
  PRIVATE_LINKS hansa_api_json hansa_bundle hansa_config hansa_images hansa_toml)
