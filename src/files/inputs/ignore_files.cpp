#include "src/files/inputs/ignore_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>

#include "messages/inputs.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

constexpr std::size_t ignore_file_bytes_max = 1u << 20;

}  // namespace

Result<IgnoreRules> IgnoreFiles::read(const std::string& folder) const {
  const auto path = folder_ + '/' + (folder.empty() ? "" : folder + '/') + ignore_file_name;
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid() && (errno == ENOENT || errno == ENOTDIR)) return IgnoreRules{};
  struct stat facts {};
  std::string text;
  if (!file.valid() || ::fstat(file.get(), &facts) != 0)
    return usage_error(reason_of(file_error(ReasonCode::path_not_read, path, errno)));
  if (S_ISDIR(facts.st_mode)) return IgnoreRules{};
  if (!read_at(file.get(), 0, ignore_file_bytes_max + 1, text))
    return usage_error(reason_of(file_error(ReasonCode::path_not_read, path, errno)));
  if (text.size() > ignore_file_bytes_max)
    return usage_error({ReasonCode::ignore_file_too_long, {{"path", in_quotes(path)}}});
  auto rules = IgnoreRules::parse(text);
  if (!rules.ok())
    return usage_error(
        {ReasonCode::ignore_file_unusable, {{"path", in_quotes(path)}, {"why", reason_of(rules.error())}}});
  return rules;
}

const IgnoreRules& IgnoreFiles::rules_of(const std::string& folder) {
  if (const auto known = rules_.find(folder); known != rules_.end()) return known->second;
  auto rules = read(folder);
  if (!rules.ok() && problem_.ok()) problem_ = rules.error();
  return rules_.emplace(folder, rules.ok() ? std::move(*rules) : IgnoreRules{}).first->second;
}

bool IgnoreFiles::ignores(const std::string& path, bool is_folder) {
  for (auto folder = parent_of(path);; folder = parent_of(folder)) {
    const auto below = std::string_view(path).substr(folder.empty() ? 0 : folder.size() + 1);
    if (const auto ignored = rules_of(folder).decide(below, is_folder)) return *ignored;
    if (folder.empty()) return false;
  }
}

bool IgnoreFiles::keeps_back(const std::string& path) {
  if (!path.starts_with(folder_ + '/')) return false;
  std::error_code error;
  for (auto part = path; part.size() > folder_.size(); part = parent_of(part)) {
    if (ignores(part.substr(folder_.size() + 1), part != path || std::filesystem::is_directory(part, error)))
      return true;
  }
  return false;
}

}  // namespace hansa::staging
