#include "src/clients/command/files/object_store.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <filesystem>

#include "hansa/types/translation.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/clients/command/files/bucket_reader.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

// rclone runs in its own session, so it gets no Ctrl-C and can't ask for a password. It dies with this process.
Subprocess rclone_with(std::vector<std::string> words) {
  words.insert(words.begin(), {"rclone", "--ask-password=false"});
  return {.words = std::move(words), .before_exec = [] { ::prctl(PR_SET_PDEATHSIG, SIGKILL); }};
}

Error rclone_failed(const std::string& place) {
  return refusal(
      tr("rclone failed for {}: see its message above, and check the address and your keys. If it says 'corrupted on "
         "transfer' and the store encrypts with KMS, set RCLONE_S3_SERVER_SIDE_ENCRYPTION=aws:kms",
         place));
}

Result<std::string> ask_rclone(std::vector<std::string> words, const std::string& place) {
  auto end = run_subprocess(rclone_with(std::move(words)), [](pid_t) { return true; });
  if (end.start_error != 0) return rclone_not_started(end.start_error);
  if (end.code == 0) return std::move(end.out);
  std::fputs(end.err.c_str(), stderr);
  return rclone_failed(place);
}

// Copies AWS's variables to rclone's, since an older rclone reads only AWS's keys. rclone's own variables win.
void adopt_aws_variables(const std::string& place) {
  constexpr std::pair<const char*, const char*> names[] = {{"AWS_ENDPOINT_URL_S3", "RCLONE_S3_ENDPOINT"},
                                                           {"AWS_ENDPOINT_URL", "RCLONE_S3_ENDPOINT"},
                                                           {"AWS_REGION", "RCLONE_S3_REGION"},
                                                           {"AWS_DEFAULT_REGION", "RCLONE_S3_REGION"}};
  for (const auto& [of_aws, of_rclone] : names) {
    if (const auto value = from_environment(of_aws); !value.empty()) ::setenv(of_rclone, value.c_str(), 0);
  }
  ::setenv("RCLONE_S3_PROVIDER", from_environment("RCLONE_S3_ENDPOINT").empty() ? "AWS" : "Other", 0);
  ::setenv("RCLONE_S3_ENV_AUTH", "true", 0);
  constexpr const char* of_style = "RCLONE_S3_FORCE_PATH_STYLE";
  if (!from_environment(of_style).empty()) return;
  const auto found =
      staging::find_bucket_style(from_environment("RCLONE_S3_ENDPOINT"), place, [](auto style, auto words) {
        ::setenv(of_style, staging::forces_path(style), 1);
        return run_quietly(rclone_with(std::move(words)));
      });
  ::setenv(of_style, staging::forces_path(found), 1);
}

// Returns `word` as rclone spells it, or an empty text for a local folder, whose name may have a colon too.
Result<std::string> rclone_path_of(const std::string& word, const std::string& shown) {
  const auto colon = word.find(':');
  if (colon == std::string::npos || word.find('/') < colon) return std::string();
  const auto name = word.substr(0, word.find_first_of(",:"));
  const bool is_url = word.starts_with(name + "://");
  if (std::error_code ignored; !is_url && std::filesystem::exists(word, ignored)) return std::string();
  if (colon == 0) return word;
  const bool asks = is_url || !find_program("rclone", from_environment("PATH")).empty();
  const auto remotes = asks ? ask_rclone({"listremotes"}, shown) : Result<std::string>(std::string());
  if (!remotes) return remotes.error();
  const auto path = is_url ? name + ":" + word.substr(colon + 3) : word;
  if (is_url && path.find_first_not_of('/', colon + 1) == std::string::npos)
    return usage_error(tr("{} names no bucket: write s3://BUCKET/PATH", shown));
  if (("\n" + *remotes).contains("\n" + name + ":")) return path;
  if (is_url && name == "s3") return adopt_aws_variables(":" + path), ":" + path;
  if (is_url) return usage_error(tr("rclone has no remote '{}': add it with rclone config", name));
  remark(tr("'{}' is no remote of rclone, so {} means a local folder", name, shown));
  return std::string();
}

std::string without_rclone_settings(const std::string& word) {
  const auto comma = word.find(','), colon = word.find(':', 1);
  if (colon == std::string::npos || comma > colon) return word;
  return word.substr(0, comma) + word.substr(word.rfind(':'));
}

}  // namespace

Error rclone_not_started(int error) {
  return refusal(tr("can't start rclone ({}): install it to use object stores", std::strerror(error)));
}

Result<std::unique_ptr<RemoteFolder>> RemoteFolder::named(const std::string& word) {
  auto folder = std::make_unique<RemoteFolder>();
  folder->name_ = staging::shown_path(without_rclone_settings(word));
  const auto path = rclone_path_of(word, folder->name_);
  if (!path) return path.error();
  if (path->empty()) return std::unique_ptr<RemoteFolder>();
  folder->remote_ = *path;
  ::setenv("RCLONE_LOW_LEVEL_RETRIES", "4", 0);  // with the default of 10, a wrong address hangs for minutes
  if (auto made = folder->make_local_folder(); !made) return made.error();
  return folder;
}

// Without TMPDIR the folder is made in /var/tmp, because /tmp may be held in memory and too small for the files.
Status RemoteFolder::make_local_folder() {
  const auto chosen = from_environment("TMPDIR");
  const auto base = chosen.starts_with('/') ? chosen : "/var/tmp";
  local_ = base + "/hansa-rclone-XXXXXX";
  Pipe use;
  if (use.read.valid() && ::mkdtemp(local_.data()) != nullptr) {
    cleaner_ = start_subprocess(
        {.words = {"/bin/sh", "-c", R"(read -r _; command -p chmod -R u+rwX "$0"; command -p rm -rf "$0")", local_},
         .descriptors = {use.read.get(), null_stream, null_stream}});
  }
  if (cleaner_ < 0)
    return refusal(tr("can't make a folder in {} ({}): set TMPDIR to another place", base, std::strerror(errno)));
  in_use_ = std::move(use.write);
  return success();
}

RemoteFolder::~RemoteFolder() {
  in_use_.reset();
  if (cleaner_ > 0) ::waitpid(cleaner_, nullptr, 0);
}

Status RemoteFolder::check_size(const staging::VolumeLimits& limits) const {
  const auto text = ask_rclone({"size", "--json", "--", remote_}, name_);
  if (!text) return text.error();
  const auto size = nlohmann::json::parse(*text, nullptr, false);
  const double files = number_of(size, "count"), bytes = number_of(size, "bytes");
  if (files == 0) return not_found(tr("{} holds no files: check the path", name_));
  if (const auto most = static_cast<double>(limits.bytes_max);
      bytes > most || files > static_cast<double>(limits.files_max)) {
    return refusal(tr("{} has {} in {} files, and a data set at most {} in {}: name a part of it", name_,
                      format_bytes(bytes), text_of(size, "count"), format_bytes(most),
                      std::to_string(limits.files_max)));
  }
  std::error_code unknown;
  const auto room = static_cast<double>(std::filesystem::space(local_, unknown).available);
  if (bytes <= room) return success();
  return refusal(tr("{} has {}, and this machine has room for {}: set TMPDIR to a larger disk", name_,
                    format_bytes(bytes), format_bytes(room)));
}

Status RemoteFolder::copy(std::vector<std::string> words) const {
  words.insert(words.begin(), {"copy", "--quiet"});
  if (::isatty(STDERR_FILENO) != 0) words.insert(words.begin() + 1, {"--progress", "--stats-one-line"});
  auto program = rclone_with(std::move(words));
  program.descriptors = {null_stream, STDERR_FILENO, STDERR_FILENO, in_use_.get()};
  const pid_t pid = start_subprocess(program);
  if (pid < 0) return rclone_not_started(errno);
  int status = -1;
  TEMP_FAILURE_RETRY(::waitpid(pid, &status, 0));
  return status == 0 ? success() : Status(rclone_failed(name_));
}

// rclone must create no symbolic links here, or the upload of this folder would send the local files that they lead to.
Status RemoteFolder::download(const staging::VolumeLimits& limits) const {
  const auto fits = check_size(limits);
  return fits ? copy({"--links=false", "--", remote_, local_}) : fits;
}

// Uploads every file. By default rclone skips a file whose size and time match, although its bytes may differ.
Status RemoteFolder::upload() const {
  return copy({"--links", "--ignore-times", "--", local_, remote_});
}

}  // namespace hansa::client
