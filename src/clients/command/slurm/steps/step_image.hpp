// The --container-… options of srun, from Slurm's plugin Pyxis. A job has one image, and all its steps run in it.
#pragma once

#include "src/api/job_options/args.hpp"

namespace hansa::client {

// Removes these options if the job runs in the image that they name. In a job without an image they are left for
// Slurm's own srun, which may have Pyxis. Otherwise the step is refused: it must never run outside its image.
Status settle_step_image(Args& args, bool has_slurm);

}  // namespace hansa::client
