#include "src/clients/command/files/bucket_reader.hpp"

#include <sys/prctl.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "hansa/types/translation.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/files.hpp"

namespace hansa::client {

Status run_quietly(Subprocess rclone) {
  const auto end = run_subprocess(std::move(rclone), [](pid_t) { return true; });
  return end.code == 0 ? success() : internal_error(end.err);
}

BucketReader::BucketReader(BucketAccess access, std::string folder)
    : access_(std::move(access)), folder_(std::move(folder)) {
  const auto place = staging::rclone_place(access_.address);
  style_ = staging::find_bucket_style(access_.address.endpoint, place, [this](auto style, auto words) {
    style_ = style;
    return run_quietly(rclone_with(std::move(words)));
  });
}

Subprocess BucketReader::rclone_with(std::vector<std::string> words) const {
  words.insert(words.begin(), "rclone");
  auto variables = staging::rclone_variables(access_, style_);
  for (const char* name :
       {"PATH", "HOME", "http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"})
    variables.push_back(std::string(name) + "=" + from_environment(name));
  return {.words = std::move(words), .environment = std::move(variables), .before_exec = [] {
            ::prctl(PR_SET_PDEATHSIG, SIGKILL);
          }};
}

Status BucketReader::try_object(const std::string& path, const staging::ObjectVersion& version) const {
  constexpr std::uint64_t whole_bytes_max = 256U << 20;
  const auto place = staging::rclone_place(access_.address);
  const auto trial = folder_ + "/trial";
  std::filesystem::create_directory(trial);
  std::ofstream(trial + "/names") << path << '\n';
  auto words = version.bytes <= whole_bytes_max ? staging::rclone_copying(place, trial + "/files", version.md5 != 0)
                                                : std::vector<std::string>{"cat", "--quiet", "--count=1", place};
  words.insert(words.end(), {"--no-traverse", "--files-from-raw=" + trial + "/names"});
  const auto read = run_quietly(rclone_with(std::move(words)));
  std::error_code ignored;
  std::filesystem::remove_all(trial, ignored);
  if (read) return success();
  const auto why = staging::bucket_failure(read.error().text, access_);
  const auto name = staging::shown_path(path);
  if (why.kind == ErrorKind::refused)
    return refusal(tr("hosts could not read the object '{}': {}", name, to_local_text(reason_of(why))));
  return refusal(
      tr("hosts could not read the object '{}': {}", name, staging::rclone_complaint(read.error().text, access_.key)));
}

}  // namespace hansa::client
