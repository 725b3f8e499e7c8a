// The small files through which the daemon and a run's wrapper speak, and how each is read and written whole.
//
// The two never share memory or a connection that has to last: either may die and come back. All that one must know
// of the other is in the run's control folder, and every file there is made in one step (a symlink or a rename), so
// that a reader sees a whole one or none. Nothing here syncs: after a power cut nothing runs, and the journal decides.
//
//   claim    symlink; its text says who decided that the run starts (a wrapper) or never does (the host)
//   spec     what to run, written by the daemon before the wrapper is started
//   script   the job's script
//   lease    CLOCK_BOOTTIME microseconds by which the run must be dead; rewritten when the lease is extended
//   status   how it ended; written once, by the wrapper, or by the daemon for a wrapper that was killed. Its room is
//            reserved before the run starts, as the run may fill the disk
//   steps    what srun started (src/base/os/step_log.hpp); written by the daemon when the run has ended
//   use      what the run uses (use_file.hpp); rewritten by the wrapper for each sample
//   misses   the files that a guest looked for in vain (src/base/os/miss_list.hpp); records are only appended
//   stdout, stderr
//
// A wrapper is asked to end its run by SIGUSR1 (stop_request.hpp), which needs no room on a full disk.
#pragma once

#include <sys/types.h>

#include <cerrno>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "src/base/os/fd.hpp"

namespace hansa {

// The copy of `spec` for a wrapper that runs as the job's user.
inline constexpr const char* user_spec_file = "user.spec";

// Whether a call failed because there are no descriptors left; if so, after a pause. What can't be looked at must never
// count as not there: a wrapper would be taken for dead, and its job killed.
bool paused_for_descriptors(int error);
// Tries again for as long as descriptors are lacking: `open` gives a number, or -1 and errno.
template <class Open>
Fd open_patiently(Open open) {
  int number = open();
  while (number < 0 && paused_for_descriptors(errno)) number = open();
  return Fd(number);
}

Fd open_folder(const std::string& path);  // invalid when it is not there
// Of files that a job's user may write.
inline constexpr std::size_t small_file_bytes_max = 64u << 10;
// No more than its first `bytes_max`.
std::optional<std::string> read_file_at(int folder, const char* name, std::size_t bytes_max = SIZE_MAX);
// With a reserved draft (src/base/os/replace_file.hpp). What others may read ignores the umask. False with errno set.
bool write_file_at(int folder, const char* name, std::string_view bytes, mode_t mode);
// So that write_file_at() can write so many bytes under this name when the disk is full. False when it is full already.
bool reserve_file_at(int folder, const char* name, std::size_t bytes);

// A list of named texts of any bytes: "name length\nbytes\n", one after the other.
class FieldText {
 public:
  void add(std::string_view name, std::string_view value);
  void add(std::string_view name, std::int64_t value);
  const std::string& text() const { return text_; }

  // Nothing when `text` is not whole.
  static std::optional<FieldText> parse(std::string text);
  std::string_view find(std::string_view name) const;  // empty when absent
  std::int64_t number(std::string_view name) const;    // 0 when absent
  std::vector<std::string> all(std::string_view name) const;
  // In order, for lists whose entries take several fields.
  std::vector<std::pair<std::string_view, std::string_view>> entries() const;

 private:
  struct Span {
    std::size_t at = 0, size = 0;
  };
  std::string_view at(Span span) const { return {text_.data() + span.at, span.size}; }

  std::string text_;
  std::vector<std::pair<Span, Span>> entries_;  // names and values, where they are in the text
};

// 128 random bits.
std::string random_name();

std::int64_t boottime_us();
std::int64_t wall_ms();

}  // namespace hansa
