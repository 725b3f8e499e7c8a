// The embedded default: jobs as ordinary processes of this machine, each under a small wrapper of its own that
// outlives the daemon (docs/decisions/0007-process-backend.md).
#pragma once

#include <memory>

#include "src/backends/shared/settings.hpp"

namespace hansa {

Result<std::unique_ptr<Backend>> make_process_backend(const BackendSettings& settings);

}  // namespace hansa
