// What the gateway asks the daemon about the image that a submission names, and about saved ones.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/folder_upload.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

// It comes from a registry, or else from the only file of an upload.
struct ImageToSave {
  std::string name;
  std::string reference;
  std::string user;  // the login serves this one fetch, and is not kept
  std::string password;
  UploadName upload;
};

class ImageAccess {
 public:
  virtual ~ImageAccess() = default;
  // Volumes that the caller may name. Any thread; it may wait for minutes. `overloaded`: the fetch goes on, ask again.
  virtual Result<std::vector<Volume>> fetch(const Caller& caller, const std::string& reference, bool for_quote) = 0;

  // Begins the work or joins it, and waits a second for its end.
  virtual Result<UploadState> save(const Caller& caller, const ImageToSave& image) = 0;
  virtual std::map<std::string, std::vector<Volume>> saved(const Caller& caller) = 0;
  virtual Status remove(const Caller& caller, const std::string& name) = 0;
  // From which the site fetches.
  virtual std::vector<std::string> registries() = 0;
};

}  // namespace hansa
