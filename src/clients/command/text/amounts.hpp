#pragma once

#include <string>

namespace hansa::client {

// "1-02:03:04", "02:03:04" or "03:04", as squeue shows times.
std::string format_elapsed(double seconds);
// "45s", "3m", "2.5h": how long something will take, for people.
std::string format_span(double seconds);
std::string format_bytes(double bytes);

}  // namespace hansa::client
