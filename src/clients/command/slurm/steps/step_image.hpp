// Pyxis's options of srun. A job has one image, and all its steps run in it.
#pragma once

#include "src/api/job_options/args.hpp"

namespace hansa::client {

// Removes them in a job that runs in the image named. In a job without an image they are left for Slurm's own srun,
// which may have Pyxis. Else the step is refused: it must never run outside the image that it names.
Status settle_step_image(Args& args, bool has_slurm);

}  // namespace hansa::client
