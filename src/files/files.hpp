// The few things that every reader and writer of files needs, with errors as sentences.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hansa/types/reason.hpp"
#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::staging {

// What errno says, in words.
std::string errno_text(int error);

// A failed call on a file; `failed` takes a path and an error. A full disk is `overloaded`: it may have room later.
Error file_error(ReasonId failed, std::string_view path, int error);

// "'run/pipe' is a pipe, which a bundle can't hold"
Reason about_file(std::string_view path, Reason why);
// The same without the path; any other reason as it is.
Reason without_path(const Reason& reason);

// Opens a folder by its trusted path: links on the way are followed.
Result<Fd> open_folder(const std::string& path);
// The same, made with its parents (mode 0700) when it is not there.
Result<Fd> make_folder(const std::string& path);

// The names in an open folder, sorted so that whatever follows is the same each time.
std::vector<std::string> names_in(int folder);

// Up to `size` bytes at `offset`: fewer only at the end of the file. False with errno set.
bool read_at(int fd, std::uint64_t offset, std::size_t size, std::string& out);

// The whole of a small trusted file, at most `bytes_max`. `corrupt` when the disk can't read it.
Result<std::string> read_file(const std::string& path, std::size_t bytes_max);

// For sentences that people read: control characters and bytes that are not UTF-8 become "\x0A". Cut after `bytes_max`.
std::string shown_path(std::string_view path, std::size_t bytes_max = 300);
std::string in_quotes(std::string_view path);

}  // namespace hansa::staging
