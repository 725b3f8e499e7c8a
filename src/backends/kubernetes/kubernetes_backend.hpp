// The backend "kubernetes": each node of a run is one bare pod, in a namespace that the site is given.
#pragma once

#include "src/backends/shared/backend_kind.hpp"

namespace hansa {

BackendKind kubernetes_backend();

}  // namespace hansa
