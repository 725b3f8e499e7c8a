// Reads the key of an object store from the file in which a user has it.
#pragma once

#include <string>

#include "hansa/types/dataset_link.hpp"
#include "hansa/types/result.hpp"

namespace hansa::client {

// Lines such as `access_key_id = …` and `export AWS_SECRET_ACCESS_KEY=…`, or the CSV file of a cloud's console. The
// file must hold one key, so that no other is given away by mistake. An error never shows its text.
Result<BucketKey> parse_bucket_key(const std::string& bytes);

}  // namespace hansa::client
