// The backends that this build has: one line each in registry.cpp.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "src/backends/shared/backend_kind.hpp"

namespace hansa {

const std::vector<BackendKind>& backend_kinds();
const BackendKind* find_backend(std::string_view name);  // null: there is none

// The defaults for an unknown name.
BackendTraits backend_traits(std::string_view name, const OwnSettings& own);

// An unknown name, or settings that this machine can't honour, is an error that says what to do.
Result<std::unique_ptr<Backend>> make_backend(std::string_view name, const BackendSettings& settings);

}  // namespace hansa
