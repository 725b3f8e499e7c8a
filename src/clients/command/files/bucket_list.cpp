#include "src/clients/command/files/bucket_list.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <csignal>
#include <fstream>
#include <map>
#include <thread>

#include "hansa/types/translation.hpp"
#include "messages/datasets.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/clients/command/files/bucket_reader.hpp"
#include "src/clients/command/files/object_store.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/files/files.hpp"
#include "src/files/volumes/rclone_bucket.hpp"
#include "src/files/volumes/volume_link.hpp"

namespace hansa::client {
namespace {

struct BucketListing {
  std::map<std::string, std::string> lines;  // by path, so that the same objects make the same version
  // Whether an object without a checksum was just modified. A second change within that second would go unnoticed.
  bool has_unsettled_object = false;
  // For each storage class, an object to try: the smallest, but with content and a checksum if there is such a one.
  std::map<std::string, std::pair<std::string, staging::ObjectVersion>> samples;

  void consider_as_sample(const staging::ListedObject& object) {
    const auto rank = [](const staging::ObjectVersion& each) {
      return std::tuple(each.bytes == 0, each.md5 == 0, each.bytes);
    };
    const auto [sample, is_first] = samples.try_emplace(object.storage_class);
    if (is_first || rank(object.version) < rank(sample->second.second)) sample->second = {object.path, object.version};
  }
};

Subprocess lister_of(const BucketReader& bucket, bool with_checksums) {
  auto words = staging::rclone_listing();
  if (!with_checksums) std::erase(words, "--hash");
  words.insert(words.end(), {"--quiet", staging::rclone_place(bucket.access().address)});
  return bucket.rclone_with(std::move(words));
}

// rclone ends with 0 after it has skipped an object whose name it can't take, so any complaint counts as a failure.
Status run_lister(Subprocess lister, const BucketAccess& access, const std::string& complaints,
                  staging::ObjectListReader& reader) {
  Pipe out;
  const Fd err(::open(complaints.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  lister.descriptors = {null_stream, out.write.get(), err.get()};
  const pid_t pid = start_subprocess(lister);
  if (pid < 0) return rclone_not_started(errno);
  out.write.reset();
  auto read = success();
  std::string piece(65'536, '\0');
  for (ssize_t size = 0; read && (size = TEMP_FAILURE_RETRY(::read(out.read.get(), piece.data(), piece.size()))) > 0;)
    read = reader.add({piece.data(), static_cast<std::size_t>(size)});
  if (!read) ::kill(pid, SIGKILL);
  int status = -1;
  TEMP_FAILURE_RETRY(::waitpid(pid, &status, 0));
  const auto printed = staging::read_file(complaints, 64u << 20);
  if (!read || (status == 0 && printed && printed->empty())) return read;
  return refusal(tr("rclone can't list {}: {}", access.address.url(),
                    staging::rclone_complaint(printed ? *printed : "", access.key)));
}

Result<BucketListing> list_bucket(const BucketReader& bucket, bool with_checksums, const std::string& scratch,
                                  const staging::VolumeLimits& limits) {
  const auto& access = bucket.access();
  BucketListing listing;
  const auto began = std::time(nullptr);
  staging::ObjectListReader reader([&](const staging::ListedObject& object) {
    listing.lines[object.path] = object.line;
    listing.consider_as_sample(object);
    listing.has_unsettled_object |= object.version.md5 == 0 && object.version.modified_s + 2 > began;
    return limits.check(0, listing.lines.size());
  });
  if (auto listed = run_lister(lister_of(bucket, with_checksums), access, scratch, reader); !listed)
    return listed.error();
  if (listing.lines.empty()) return not_found(tr("{} holds no files: check the path", access.address.url() + "/"));
  for (const auto& [path, line] : listing.lines) {  // a bucket may hold "a" and "a/b", but a folder can't
    const auto below = listing.lines.lower_bound(path + "/");
    if (below != listing.lines.end() && below->first.starts_with(path + "/"))
      return refusal({ReasonCode::object_name_invalid, {{"path", staging::shown_path(path)}}});
  }
  return listing;
}

}  // namespace

Result<Volume> send_object_list(Daemon& daemon, const BucketAccess& access, bool with_checksums) {
  const auto limits = ask_volume_limits(daemon);
  if (!limits) return limits.error();
  RemoteFolder folder;
  if (auto made = folder.make_local_folder(); !made) return made.error();
  const auto path = folder.local() + "/objects";
  const BucketReader bucket(access, folder.local());
  auto listing = list_bucket(bucket, with_checksums, path, *limits);
  if (listing && listing->has_unsettled_object) {
    std::this_thread::sleep_for(std::chrono::seconds(2));
    listing = list_bucket(bucket, with_checksums, path, *limits);
  }
  if (!listing) return listing.error();
  for (const auto& [storage_class, sample] : listing->samples) {
    if (auto read = bucket.try_object(sample.first, sample.second); !read) return read.error();
  }
  std::ofstream file(path);
  for (const auto& each : listing->lines) file << each.second << '\n';
  if (!file.flush()) return staging::file_error(ReasonCode::path_not_written, path, errno);
  return send_volume(daemon, {.kind = VolumeKind::image, .folder = folder.local()});  // kind image stores no times
}

}  // namespace hansa::client
