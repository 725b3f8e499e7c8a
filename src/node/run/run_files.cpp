#include "src/node/run/run_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstdlib>

#include "src/base/os/replace_file.hpp"

namespace hansa {

bool paused_for_descriptors(int error) {
  if (error != EMFILE && error != ENFILE && error != ENOMEM) return false;
  constexpr timespec pause{.tv_sec = 0, .tv_nsec = 10'000'000};
  ::nanosleep(&pause, nullptr);
  return true;
}

Fd open_folder(const std::string& path) {
  return open_patiently([&] { return ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); });
}

std::optional<std::string> read_file_at(int folder, const char* name, std::size_t bytes_max) {
  const Fd file = open_patiently([&] { return ::openat(folder, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW); });
  if (!file.valid()) return std::nullopt;
  struct stat facts {};
  if (::fstat(file.get(), &facts) != 0) return std::nullopt;
  std::string bytes(std::min(bytes_max, static_cast<std::size_t>(facts.st_size)), '\0');
  std::size_t filled = 0;
  while (filled < bytes.size()) {
    const auto count = ::read(file.get(), bytes.data() + filled, bytes.size() - filled);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return std::nullopt;
    filled += static_cast<std::size_t>(count);
  }
  return bytes;
}

bool write_file_at(int folder, const char* name, std::string_view bytes, mode_t mode) {
  return replace_file_at(folder, name, bytes,
                         {.draft = Draft::reserved, .mode = mode, .ignores_umask = (mode & S_IROTH) != 0});
}

bool reserve_file_at(int folder, const char* name, std::size_t bytes) {
  const auto fresh = draft_name(name, Draft::reserved);
  const Fd file(::openat(folder, fresh.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!file.valid()) return false;
  errno = ::posix_fallocate(file.get(), 0, static_cast<off_t>(bytes));
  return errno != ENOSPC && errno != EDQUOT;
}

std::string random_name() {
  std::uint64_t bits[2] = {};
  ::arc4random_buf(bits, sizeof bits);  // reads /dev/urandom where getrandom() is missing
  return std::to_string(bits[0]) + "-" + std::to_string(bits[1]);
}

void FieldText::add(std::string_view name, std::string_view value) {
  text_.append(name).append(" ").append(std::to_string(value.size())).append("\n").append(value).append("\n");
}

void FieldText::add(std::string_view name, std::int64_t value) {
  add(name, std::string_view(std::to_string(value)));
}

std::optional<FieldText> FieldText::parse(std::string text) {
  FieldText fields;
  std::string_view rest = text;
  while (!rest.empty()) {
    const auto space = rest.find(' ');
    const auto line_end = rest.find('\n');
    if (space == rest.npos || line_end == rest.npos || space > line_end) return std::nullopt;
    std::size_t size = 0;
    const auto* digits_end = rest.data() + line_end;
    const auto [end, error] = std::from_chars(rest.data() + space + 1, digits_end, size);
    if (error != std::errc() || end != digits_end) return std::nullopt;
    if (rest.size() - line_end - 1 <= size || rest[line_end + 1 + size] != '\n') return std::nullopt;
    const auto begin = text.size() - rest.size();
    fields.entries_.push_back({{begin, space}, {begin + line_end + 1, size}});
    rest.remove_prefix(line_end + 2 + size);
  }
  fields.text_ = std::move(text);
  return fields;
}

std::string_view FieldText::find(std::string_view name) const {
  for (const auto& [key, value] : entries_)
    if (at(key) == name) return at(value);
  return {};
}

std::int64_t FieldText::number(std::string_view name) const {
  const auto text = find(name);
  std::int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

std::vector<std::string> FieldText::all(std::string_view name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : entries_)
    if (at(key) == name) values.emplace_back(at(value));
  return values;
}

std::vector<std::pair<std::string_view, std::string_view>> FieldText::entries() const {
  std::vector<std::pair<std::string_view, std::string_view>> entries;
  entries.reserve(entries_.size());
  for (const auto& [key, value] : entries_) entries.emplace_back(at(key), at(value));
  return entries;
}

static timespec clock_now(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return now;
}

std::int64_t boottime_us() {
  const auto now = clock_now(CLOCK_BOOTTIME);
  return now.tv_sec * 1'000'000 + now.tv_nsec / 1'000;
}

std::int64_t wall_ms() {
  const auto now = clock_now(CLOCK_REALTIME);
  return now.tv_sec * 1'000 + now.tv_nsec / 1'000'000;
}

}  // namespace hansa
