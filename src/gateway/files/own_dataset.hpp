// OwnDataset: reads a data set or a workspace of the caller, entry by entry. Its calls wait for the disk.
#pragma once

#include <functional>
#include <string>

#include "hansa/volume_handler.hpp"
#include "src/files/volumes/volume_list.hpp"
#include "src/gateway/http/http.hpp"

namespace hansa::gateway {

struct OwnDataset {
  VolumeHandler& volumes;
  const Caller& caller;
  bool is_workspace = false;
  ContentHash volume{};
  mutable std::pair<ContentHash, std::string> last_read{};  // many small files share one chunk

  // The content of one of its chunks.
  Result<std::string> operator()(const ContentHash& hash) const;
  // `which` is NAME or NAME@VERSION.
  Status find(const std::string& which);

  // walk() visits each entry until `visit` returns false. `start` is the entry's offset in the bytes of its part.
  using Visit = std::function<bool(const staging::VolumePart&, const staging::VolumeEntry&, std::uint64_t start)>;
  Status walk(const std::string& which, const Visit& visit);
  // Reads at most to the end of one chunk, so it may return fewer than `count` bytes.
  Result<std::string> read(const staging::VolumePart& part, std::uint64_t start, std::uint64_t count) const;
};

// A parameter that holds a path as the list of a folder gives it.
std::string path_parameter(const HttpRequest& request, const char* name);

}  // namespace hansa::gateway
