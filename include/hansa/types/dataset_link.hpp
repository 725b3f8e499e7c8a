// A linked data set stays in its object store, and hosts fetch it from there.
#pragma once

#include <string>

namespace hansa {

inline constexpr const char* object_stores_label = "hansa:object-stores";  // the host can fetch linked data sets

struct BucketAddress {
  std::string endpoint;  // empty: Amazon's
  std::string region;
  std::string bucket;
  std::string prefix;  // a folder, without a slash at either end

  std::string url() const { return "s3://" + bucket + (prefix.empty() ? "" : "/" + prefix); }
  bool operator==(const BucketAddress&) const = default;
};

// The credentials for a bucket. Both fields are empty for a public bucket.
struct BucketKey {
  std::string id;
  std::string secret;
};

struct BucketAccess {
  BucketAddress address;
  BucketKey key;
};

}  // namespace hansa
