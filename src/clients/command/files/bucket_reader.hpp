// Reads a bucket that is to be linked, with the user's rclone and only the key that hosts will get.
#pragma once

#include <map>

#include "src/base/os/subprocess.hpp"
#include "src/files/volumes/rclone_bucket.hpp"
#include "src/files/volumes/volume_link.hpp"

namespace hansa::client {

class BucketReader {
 public:
  // Finds out how the store wants to be addressed. `folder` is empty, and takes what is read.
  BucketReader(BucketAccess access, std::string folder);

  const BucketAccess& access() const { return access_; }
  Subprocess rclone_with(std::vector<std::string> words) const;
  // Downloads one object as a host would. Of a large one it reads only the first byte, which shows no wrong checksum.
  Status try_object(const std::string& path, const staging::ObjectVersion& version) const;

 private:
  BucketAccess access_;
  std::string folder_;
  staging::BucketStyle style_ = staging::BucketStyle::in_path;
};

// Runs it to its end. An error's text is what it has printed.
Status run_quietly(Subprocess rclone);

}  // namespace hansa::client
