#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/platform/services/service.hpp"

namespace hansa::serving {

nlohmann::ordered_json service_json(const ServiceName& name, const Service& service, const Surroundings& around);

}  // namespace hansa::serving
