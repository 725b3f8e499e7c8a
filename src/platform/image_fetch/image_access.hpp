// What the gateway asks the daemon about the image that a submission names, and about saved ones.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/folder_upload.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

// The image comes from a registry (`reference`), or else from the only file of `upload`.
struct ImageToSave {
  std::string name;
  std::string reference;
  std::string user;  // the login at the registry is used for this one fetch, and is not kept
  std::string password;
  UploadName upload;
};

class ImageAccess {
 public:
  virtual ~ImageAccess() = default;
  // Fetches the image, and returns volumes that the caller's job may name. Any thread; it may wait for minutes.
  // The error `overloaded` means that the fetch goes on: ask again.
  virtual Result<std::vector<Volume>> fetch(const Caller& caller, const std::string& reference, bool for_quote) = 0;

  // Starts saving the image, or joins a save under way. Returns `storing` if that takes more than another second.
  virtual Result<UploadState> save(const Caller& caller, const ImageToSave& image) = 0;
  virtual std::map<std::string, std::vector<Volume>> saved(const Caller& caller) = 0;
  virtual Status remove(const Caller& caller, const std::string& name) = 0;
  virtual std::vector<std::string> registries() = 0;
};

}  // namespace hansa
