// Chunks that arrive in several requests, because a proxy refuses bodies as large as one chunk.
#pragma once

#include <list>
#include <mutex>
#include <string>
#include <string_view>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

// Holds unfinished chunks in memory. When it is full, the person with the most uploads loses the oldest. Any thread.
class UploadParts {
 public:
  static constexpr std::size_t uploads_max = 16;
  static constexpr std::size_t name_bytes_max = 64;

  struct Part {
    std::string person;
    std::string upload;  // a name that the person chose
    std::size_t offset = 0;
    std::string_view bytes;
  };

  // A part may be sent again. It then replaces all bytes from its offset on.
  Status keep(const Part& part);
  // Adds the last part, returns the whole chunk, and forgets the upload.
  Result<std::string> finish(const Part& last);

 private:
  struct Upload {
    std::string person;
    std::string name;
    std::string bytes;
  };

  Result<std::string> take_with(const Part& part);
  void make_room();

  std::mutex mutex_;
  std::list<Upload> uploads_;  // the oldest first
};

}  // namespace hansa::gateway
