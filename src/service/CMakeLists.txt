find_package(absl REQUIRED)
hansa_library(hansa_service
  SOURCES api_service.cpp run_files_service.cpp failed_invariants.cpp load_history.cpp billing_audit.cpp operator_audit.cpp run_index.cpp federation_service.cpp
    dataset_catalogue.cpp dataset_service.cpp output_datasets.cpp upload_service.cpp volume_service.cpp
    image_needs.cpp saved_images.cpp workspace_catalogue.cpp
  LINKS hansa_staging hansa_enrolment hansa_identity hansa_shares absl::btree
  PRIVATE_LINKS hansa_admission hansa_charges hansa_copies hansa_images hansa_wire hansa_telemetry)
