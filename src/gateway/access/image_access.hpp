// What the gateway asks the daemon about the image that a submission names.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

class ImageAccess {
 public:
  virtual ~ImageAccess() = default;
  // Volumes that the caller may name. Any thread; it may wait for minutes. `overloaded`: the fetch goes on, ask again.
  virtual Result<std::vector<Volume>> fetch(const Caller& caller, const std::string& reference, bool for_quote) = 0;
};

}  // namespace hansa
