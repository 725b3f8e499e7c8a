// Lists the objects of a data set that is to be linked, with the user's rclone and only the key that hosts will get.
#pragma once

#include "hansa/types/dataset_link.hpp"
#include "hansa/types/volume.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Uploads the list as a volume. It first reads the smallest object of each storage class, to see that hosts can.
Result<Volume> send_object_list(Daemon& daemon, const BucketAccess& access, bool with_checksums);

}  // namespace hansa::client
