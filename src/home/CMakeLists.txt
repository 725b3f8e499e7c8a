# What a site does for its own users: their accounts, their folders, the calls of their runs, their mail.
hansa_library(hansa_home LIGHT
  SOURCES local_accounts.cpp helper_process.cpp folder_access.cpp folder_helper.cpp write_order.cpp call_relay.cpp job_mail.cpp
    mail_subject.cpp
  LINKS hansa_service hansa_backends
  PRIVATE_LINKS hansa_wire hansa_telemetry)
