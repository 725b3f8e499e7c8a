// How a job names its image: --image, and Pyxis's --container-image of sbatch and srun.
#pragma once

#include <string>
#include <string_view>

#include "src/job_description/submit_form.hpp"

namespace hansa::client {

Status set_image(const std::string& value, SubmitForm& form);

// The image that the srun lines of a script name, also by a variable that the script sets. Empty unless all name the
// same one, and Hansa can fetch it.
std::string image_of_steps(std::string_view script);

}  // namespace hansa::client
