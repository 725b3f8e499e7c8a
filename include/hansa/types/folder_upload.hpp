// The upload of a folder in pieces, which becomes a version of a data set.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace hansa {

struct UploadName {
  std::string dataset;
  std::string selection;  // the client's id for exactly these files, such as a hash of their paths, sizes and times
};

// Path, size and time identify a file, so the upload of a file that has changed starts again.
struct FilePiece {
  std::string path;
  std::uint64_t size = 0;
  std::int64_t modified_ms = 0;
  std::uint64_t offset = 0;
  std::string_view bytes{};  // empty: the client only asks how much has arrived
};

enum class UploadState : std::uint8_t { incomplete, storing, stored };

constexpr std::string_view to_word(UploadState state) {
  constexpr std::string_view words[] = {"incomplete", "storing", "stored"};
  return words[static_cast<std::size_t>(state)];
}

struct UploadProgress {
  UploadState state = UploadState::incomplete;
  std::uint64_t stored_bytes = 0;
};

}  // namespace hansa
