// How rclone is told to read a linked data set's bucket. The user's command and the hosts must see it alike.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/dataset_link.hpp"

namespace hansa::staging {

// Environment variables ("NAME=value") that configure rclone. The key goes here because any local user could read it on
// a command line. With these variables, rclone reads no configuration file and looks for no other key.
std::vector<std::string> rclone_variables(const BucketAccess& access);
std::string rclone_place(const BucketAddress& address);
// The arguments that make rclone list all objects for an ObjectListReader. The caller appends rclone_place().
std::vector<std::string> rclone_listing();
// The last error message in rclone's output, as one line and with the key masked.
std::string rclone_complaint(std::string printed, const BucketKey& key);

}  // namespace hansa::staging
