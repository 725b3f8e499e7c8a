// A linked data set: a volume whose first chunk names a bucket and a list of its objects, in place of an index.
//
// The bytes are described in docs/contributors/protocol/09-volumes.md.
#pragma once

#include <optional>

#include "hansa/types/dataset_link.hpp"
#include "src/files/volumes/volume_list.hpp"

namespace hansa::staging {

// To get the bucket's access key, a host requests this all-zero hash. Keeping the key out of the volume lets it change.
inline constexpr ContentHash key_of_link{};

struct VolumeLink {
  std::string owner;  // makes the volume's hash differ from that of any other user's volume
  BucketAddress address;
  ContentHash list;  // a volume with one file, which has a line for each object
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
};

std::string encode_link(const VolumeLink& link);
std::string encode_bucket_key(const BucketKey& key);
// Both decoders accept untrusted bytes, and return a validated value or nullopt.
std::optional<VolumeLink> decode_link(std::string_view bytes);
std::optional<BucketKey> decode_bucket_key(std::string_view bytes);
// Validates the syntax of address and key. An error has the kind `usage`, and never shows the key.
Status check_bucket_access(const BucketAccess& access);

struct ObjectVersion {
  std::uint64_t bytes = 0;
  std::int64_t modified_s = 0;  // by the store's clock
  std::uint64_t md5 = 0;        // its first 8 bytes; 0: unknown, as for most objects that were uploaded in parts

  bool is_same_as(const ObjectVersion& other) const {
    return bytes == other.bytes && (md5 != 0 && other.md5 != 0 ? md5 == other.md5 : modified_s == other.modified_s);
  }
};

struct ListedObject {
  std::string path;
  ObjectVersion version;
  std::string_view line;  // valid only during the call of the visitor
  std::string storage_class{};
};
using VisitObject = std::function<Status(const ListedObject&)>;

// Parses the output of `rclone lsjson`, in pieces of any size. The last line must end with a newline too.
class ObjectListReader {
 public:
  explicit ObjectListReader(VisitObject visit) : visit_(std::move(visit)) {}
  Status add(std::string_view piece);
  Status add_file(int file);
  Status add_volume(const ContentHash& list, const ReadChunk& read);

 private:
  Status finish() const { return rest_.empty() ? success() : invalid_volume(); }

  VisitObject visit_;
  std::string rest_;
};

}  // namespace hansa::staging
