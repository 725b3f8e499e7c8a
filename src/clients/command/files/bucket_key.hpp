#pragma once

#include <string>

#include "hansa/types/dataset_link.hpp"
#include "hansa/types/result.hpp"

namespace hansa::client {

// Reads an object store's key from lines such as `access_key_id = …` or `export AWS_SECRET_ACCESS_KEY=…`, or from a
// cloud console's CSV. Only one key is allowed, so that no other is given away by mistake. Errors never quote the file.
Result<BucketKey> parse_bucket_key(const std::string& bytes);

}  // namespace hansa::client
