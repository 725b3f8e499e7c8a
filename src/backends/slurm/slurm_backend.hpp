// A site's own Slurm, used as any of its users would: sbatch, squeue, scancel, sinfo, here or over ssh, without any
// change to the cluster (docs/decisions/0011-slurm-backend.md).
#pragma once

#include <memory>

#include "src/backends/shared/settings.hpp"

namespace hansa {

Result<std::unique_ptr<Backend>> make_slurm_backend(const BackendSettings& settings);

}  // namespace hansa
