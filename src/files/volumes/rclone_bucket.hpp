// How rclone is told to read a linked data set's bucket. The user's command and the hosts must see it alike.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "hansa/types/dataset_link.hpp"
#include "hansa/types/result.hpp"

namespace hansa::staging {

// Where a store wants the bucket's name in a request.
enum class BucketStyle : std::uint8_t { in_path, in_host_name };
// Runs rclone with these words, set up for that style. An error's text is what rclone has printed.
using TryRclone = std::function<Status(BucketStyle, std::vector<std::string> words)>;
// Finds the style by asking the store at `endpoint` for a listing below `place`, with one request for each style.
BucketStyle find_bucket_style(const std::string& endpoint, const std::string& place, const TryRclone& run);
// The value for RCLONE_S3_FORCE_PATH_STYLE.
const char* forces_path(BucketStyle style);

// Whether the first line of `rclone version` names a release that has all the options which hosts use.
bool is_rclone_new_enough(const std::string& version);
inline constexpr const char* oldest_rclone = "1.52";

// Environment variables ("NAME=value") that configure rclone. The key goes here because any local user could read it on
// a command line. With these variables, rclone reads no configuration file and looks for no other key.
std::vector<std::string> rclone_variables(const BucketAccess& access, BucketStyle style);
std::string rclone_place(const BucketAddress& address);
// The arguments that make rclone list all objects for an ObjectListReader. The caller appends rclone_place().
std::vector<std::string> rclone_listing();
// The arguments that make rclone download `place` into `folder`, in one attempt.
std::vector<std::string> rclone_copying(const std::string& place, const std::string& folder, bool with_checksums);
// What rclone's output means for a linked data set. The kind `refused` says that every host would fail alike.
Error bucket_failure(const std::string& printed, const BucketAccess& access);
// The last error message in rclone's output, as one line and with the key masked.
std::string rclone_complaint(std::string printed, const BucketKey& key);

}  // namespace hansa::staging
