// One directory entry, as file_sync.hpp sends it.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <string>

#include "src/node/run/run_files.hpp"

namespace hansa::kubernetes {

inline constexpr std::int64_t nanoseconds_per_second = 1'000'000'000;

inline std::int64_t nanoseconds_of(const timespec& time) {
  constexpr std::int64_t seconds_max = INT64_MAX / nanoseconds_per_second - 1;
  if (time.tv_sec > seconds_max || time.tv_sec < -seconds_max) return 0;
  return time.tv_sec * nanoseconds_per_second + time.tv_nsec;
}

struct FileEntry {
  enum Need : std::uint8_t { if_different, never, always };

  std::string name;
  mode_t mode = 0;  // with its type
  std::int64_t size = 0;
  std::int64_t modified = 0;
  std::string target = {};  // of a link
  Need need = if_different;

  static FileEntry of(std::string name, const struct stat& facts) {
    return {std::move(name), facts.st_mode, facts.st_size, nanoseconds_of(facts.st_mtim)};
  }

  std::string to_text() const {
    FieldText out;
    out.add("name", name);
    out.add("mode", mode);
    out.add("size", size);
    out.add("modified", modified);
    out.add("target", target);
    out.add("need", need);
    return out.text();
  }

  static FileEntry from(std::string text) {
    const auto in = FieldText::parse(std::move(text)).value_or(FieldText());
    return {.name = std::string(in.find("name")),
            .mode = static_cast<mode_t>(in.number("mode")),
            .size = in.number("size"),
            .modified = in.number("modified"),
            .target = std::string(in.find("target")),
            .need = static_cast<Need>(in.number("need"))};
  }
};

}  // namespace hansa::kubernetes
