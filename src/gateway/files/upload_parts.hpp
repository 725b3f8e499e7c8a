// Chunks that arrive in several requests, because a proxy refuses bodies as large as one chunk.
#pragma once

#include <list>
#include <mutex>
#include <string>
#include <string_view>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

// Holds the beginnings in memory. When it is full, the person who has the most loses the oldest. Safe on any thread.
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

  // A part may come again, and then replaces all from its offset on.
  Status keep(const Part& part);
  // The whole chunk, which is then forgotten.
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
