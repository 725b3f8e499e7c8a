// The files of a run at its host, as the run's origin reads them: a folder page by page, and files slice by slice.
//
// Paths are relative to the run's folder, in the bytes of the host's file system. ".hansa/stdout" and ".hansa/stderr"
// are the run's streams.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"

namespace hansa {

enum class RunFileKind : std::uint8_t { file, folder, link, other };  // other: a pipe, a socket, a device

struct RunFile {
  std::string path;
  RunFileKind kind = RunFileKind::file;
  std::uint32_t mode = 0;        // permission bits
  std::uint64_t size_bytes = 0;  // only for a file
  std::string target;            // only for a link
  std::int64_t modified_ns = 0;  // since 1970
  std::int64_t changed_ns = 0;   // since 1970: the last change of its content, name, owner or mode

  HANSA_FIELDS(path, kind, mode, size_bytes, target, modified_ns, changed_ns)
  bool operator==(const RunFile&) const = default;
};

struct RunFilePage {
  std::vector<RunFile> files;         // in the order of their paths, a folder before what is in it
  std::vector<std::string> problems;  // sentences: which folders could not be listed, and why
  std::string next;                   // the next page begins after this path; empty: this is the last page

  HANSA_FIELDS(files, problems, next)
  bool operator==(const RunFilePage&) const = default;
};

struct FileSlice {
  std::string path;
  std::uint64_t offset = 0;
  std::uint32_t size = 0;  // 0: read nothing, and return only the facts about the file

  HANSA_FIELDS(path, offset, size)
  bool operator==(const FileSlice&) const = default;
};

// What was read of a slice. All slices of a file with the same `inode` and `changed_ns` show the same content.
struct SliceFacts {
  std::uint32_t size = 0;  // the bytes read; fewer than requested at the end of the file
  std::uint64_t file_bytes = 0;
  std::uint64_t inode = 0;
  std::int64_t changed_ns = 0;
  std::string error;  // not empty: why nothing was read

  HANSA_FIELDS(size, file_bytes, inode, changed_ns, error)
  bool operator==(const SliceFacts&) const = default;
};

struct FileSlices {
  std::vector<SliceFacts> facts;  // one for each slice that was asked for
  std::string bytes;              // the bytes of all slices, concatenated
};

inline constexpr std::size_t slices_max = 256;              // in one request
inline constexpr std::uint64_t slice_bytes_max = 4u << 20;  // for all slices of one request

}  // namespace hansa
