// Makes room on the disk of the state folder before something is written there.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/ports/backend.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

// Unlimited when the file system does not answer.
std::uint64_t writable_bytes(const std::string& folder);
// Asks the backend to delete what it can spare, and waits up to ten seconds for that.
void wait_for_room(Backend& backend, std::uint64_t bytes);
// On a short disk, new jobs reach the controller only after the backend has made what room it can.
AskController controller_with_room(AskController ask, Backend& backend, const SiteConfig& config);

}  // namespace hansa
