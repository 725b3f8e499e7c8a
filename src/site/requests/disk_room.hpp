// Makes room on the disk of the state folder before something is written there.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/ports/backend.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

// Returns the largest number if statvfs() fails.
std::uint64_t writable_bytes(const std::string& folder);
// Asks the backend to delete what it can spare, and waits up to ten seconds for that.
void wait_for_room(Backend& backend, std::uint64_t bytes);
// Wraps `ask`: when the disk is nearly full, the backend first frees space, and only then are new jobs passed on.
AskController controller_with_room(AskController ask, Backend& backend, const SiteConfig& config);

}  // namespace hansa
