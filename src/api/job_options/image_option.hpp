// How a job names its image: --image, and Pyxis's --container-image of sbatch and srun.
#pragma once

#include <string>
#include <string_view>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

Status set_image(const std::string& value, SubmitForm& form);
Status set_image_workdir(const std::string& value, SubmitForm& form);
Status set_setup(const std::string& value, SubmitForm& form);

template <bool Writes>
Status set_image_writing(const std::string&, SubmitForm& form) {
  form.passed_through.writes_image = Writes;
  form.passed_through.keeps_image = !Writes;
  return success();
}

template <bool LaunchOptions::*Flag>
Status clear_flag(const std::string&, SubmitForm& form) {
  form.passed_through.*Flag = false;
  return success();
}

// Whether the script holds the srun option `flag` anywhere outside its comments.
bool steps_have_flag(std::string_view script, std::string_view flag);

// The image that the srun lines of a script name, also by a variable that the script sets. Empty unless all name the
// same one, and Hansa can fetch it.
std::string image_of_steps(std::string_view script);

}  // namespace hansa::client
