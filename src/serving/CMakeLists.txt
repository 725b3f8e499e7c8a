# Services: when replicas start and end, which one gets a request, and the keys that open them.
find_package(nlohmann_json REQUIRED)
hansa_library(hansa_serving LIGHT
  SOURCES costs.cpp entrance.cpp failure_mail.cpp health.cpp plan.cpp service_json.cpp service_keys.cpp services.cpp
    supervisor.cpp traffic.cpp
  LINKS hansa_types hansa_gateway hansa_service hansa_shares
  PRIVATE_LINKS hansa_api_json)
