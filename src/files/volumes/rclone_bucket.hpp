// How rclone is told to read a linked data set's bucket. The user's command and the hosts must see it alike.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/dataset_link.hpp"

namespace hansa::staging {

// "NAME=value". They hold the key, which anybody on the machine could read in a command's words. With them, rclone
// reads no configuration and looks for no other key.
std::vector<std::string> rclone_variables(const BucketAccess& access);
std::string rclone_place(const BucketAddress& address);
// The words that list all objects for an ObjectListReader. The place comes last.
std::vector<std::string> rclone_listing();
// The last complaint in what rclone printed, as one line without the key.
std::string rclone_complaint(std::string printed, const BucketKey& key);

}  // namespace hansa::staging
