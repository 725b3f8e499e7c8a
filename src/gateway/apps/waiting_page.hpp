// The page that a browser shows while a job's program does not listen yet.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/time.hpp"
#include "src/gateway/http/http.hpp"

namespace hansa::gateway {

// `machines` is the answer of GET /v1/machines. If one of them runs `job`, the page has its name and its time left.
HttpResponse waiting_page(const std::string& job, std::string_view machines, WallTime now);

}  // namespace hansa::gateway
