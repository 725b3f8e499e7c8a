// UserVolumes: linked data sets. Only link() makes one, so nobody can commit a copy of another user's link.
#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/site/staging/volumes/disk_space.hpp"
#include "src/site/staging/volumes/user_volumes.hpp"

namespace hansa::staging {

// The objects' bytes don't count against the quota, because they never enter this site's store.
Result<Volume> UserVolumes::link(const ContentHash& list, const BucketAccess& access) {
  if (auto valid = check_bucket_access(access); !valid) return valid.error();
  if (auto found = find(list); !found) return found;
  VolumeLink link{.owner = folder_.substr(folder_.rfind('/') + 1), .address = access.address, .list = list};
  ObjectListReader sum([&](const ListedObject& object) {
    return VolumeLimits{std::uint64_t{1} << 50, options_.limits.files_max}.check(link.bytes += object.version.bytes,
                                                                                 ++link.files);
  });
  auto done = sum.add_volume(list, std::bind_front(&UserVolumes::link_and_read, this, list));
  const auto root = encode_link(link);
  const Volume volume{.hash = chunk_hash(root), .bytes = link.bytes, .files = link.files};
  if (done) done = link.files > 0 ? put(volume.hash, seal_chunk(root)) : invalid_volume();
  if (!done) return done.error();

  const std::lock_guard lock(mutex_);
  count_out(folder_of(volume.hash));
  ::mkdir(folder_of(volume.hash).c_str(), 0700);
  done = link_chunk(volume.hash, volume.hash);
  for_each_name(folder_of(list), [&](const std::string& name) {
    if (const auto chunk = parse_hash(name); chunk && done) done = link_chunk(volume.hash, *chunk);
  });
  if (done) done = write_key(volume.hash, access);
  if (done) done = write_about(volume);
  count_in(folder_of(volume.hash));
  if (!done) return done.error();
  return volume;
}

Status UserVolumes::write_key(const ContentHash& volume, const BucketAccess& access) const {
  auto done = success();
  for_each_name(folder_, [&](const std::string& name) {
    const auto hash = parse_hash(name);
    const auto other = hash ? link_of(*hash) : std::nullopt;
    if (name != to_hex(volume) && (!other || other->address != access.address)) return;
    const auto path = folder_ + "/" + name + "/key";
    if (!replace_file(path, encode_bucket_key(access.key), {.is_synced = true}))
      done = file_error(ReasonCode::path_not_written, path, errno);
  });
  return done;
}

std::optional<VolumeLink> UserVolumes::link_of(const ContentHash& volume) const {
  if (!key_of(volume)) return std::nullopt;
  const auto root = read(volume, volume);
  return root ? decode_link(root->bytes) : std::nullopt;
}

Result<std::string> UserVolumes::key_of(const ContentHash& volume) const {
  auto key = read_file(folder_of(volume) + "/key", 1'024);
  return key || key.error().kind != ErrorKind::not_found ? key : volume_gone(volume);
}

}  // namespace hansa::staging
