#include "src/site/staging/run_files/run_stream.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>

#include "messages/run_files.hpp"
#include "src/base/os/miss_list.hpp"
#include "src/files/beneath.hpp"

namespace hansa::staging {
namespace {

constexpr int stream_flags = O_RDONLY | O_NONBLOCK | O_NOCTTY;

Fd open_stream_file(const std::string& folder, const std::string& file) {
  if (!folder.empty() && file.starts_with(folder + '/')) {
    const auto root = open_folder(folder);
    if (root.ok()) return open_beneath(root->get(), file.substr(folder.size() + 1), stream_flags);
  }
  return Fd(::open(file.c_str(), stream_flags | O_CLOEXEC | O_NOFOLLOW));
}

// The list lies in the run's control folder, where the job can plant no link. A run without a list has an empty one.
Result<Fd> open_miss_list(const RunFolders& folders, const RunKey& run) {
  const auto home = folders.home_of(run);
  Fd list = home.empty() ? Fd() : open_stream_file({}, miss_list_beside(home));
  if (!list.valid() && (home.empty() || errno == ENOENT)) list = open_stream_file({}, "/dev/null");
  if (!list.valid()) return refusal({ReasonCode::file_unreadable, {{"error", errno_text(errno)}}});
  return list;
}

}  // namespace

Result<Fd> open_stream(RunFolders& folders, const RunKey& run, LogStream stream) {
  if (stream == LogStream::misses) return open_miss_list(folders, run);
  const auto out = folders.stdout_file(run);
  const auto file = stream == LogStream::out ? out : folders.stderr_file(run);
  struct stat facts {};
  const bool joined = stream == LogStream::err && file == out;
  // The folder is asked for only when there is something to open: asking makes it.
  if (file.empty() || joined || ::lstat(file.c_str(), &facts) != 0) return not_found(ReasonCode::stream_not_found);
  const auto folder = folders.folder_of(run);
  Fd fd = open_stream_file(folder.ok() ? *folder : std::string(), file);
  if (!fd.valid() || ::fstat(fd.get(), &facts) != 0)
    return refusal({ReasonCode::file_unreadable, {{"error", errno_text(errno)}}});
  if (!S_ISREG(facts.st_mode))
    return refusal(quoting(ReasonCode::file_unreadable, "error", ReasonCode::file_not_regular));
  return fd;
}

}  // namespace hansa::staging
