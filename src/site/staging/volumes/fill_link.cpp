// Brings a linked data set into the cache, with rclone in a guest's sandbox.
//
// rclone copies whatever an object holds at that moment, and skips one that is gone. So the bucket is listed before and
// after the copy, and each file is compared with the second listing. Nothing that rclone leaves is trusted.
#include <fcntl.h>

#include <filesystem>
#include <fstream>
#include <unordered_map>

#include "messages/datasets.hpp"
#include "src/files/beneath.hpp"
#include "src/files/volumes/rclone_bucket.hpp"
#include "src/site/staging/volumes/fill_source.hpp"

namespace hansa::staging {
namespace {

class LinkFiller : private VolumeFill {
 public:
  LinkFiller(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source, const VolumeLink& link)
      : VolumeFill(fill), entry_(entry), source_(source), link_(link), folder_(entry.objects_folder()) {}

  Status run() {
    for (const auto step :
         {&LinkFiller::get_key, &LinkFiller::reserve, &LinkFiller::write_names, &LinkFiller::find_style,
          &LinkFiller::check_bucket, &LinkFiller::copy, &LinkFiller::check_bucket, &LinkFiller::take_files}) {
      if (auto done = (this->*step)(); !done) return done;
    }
    remove_volume_tree(folder_);
    return success();
  }

 private:
  struct Object {
    ObjectVersion linked;
    std::int64_t listed_s = 0;  // its modification time in the last listing
    bool is_there = false;      // found in that listing, or later among the copied files
  };

  static std::uint64_t id_of(const std::string& path) { return sample_of(chunk_hash(path)); }
  Object* find(const std::string& path) {
    const auto found = objects_.find(id_of(path));
    return found == objects_.end() ? nullptr : &found->second;
  }
  Status for_linked_objects(VisitObject visit) {
    return ObjectListReader(std::move(visit)).add_volume(link_.list, std::bind_front(&FillSource::read, &source_));
  }

  Status get_key() {
    if (!options.run_rclone || user.empty()) return internal_error(ReasonCode::dataset_is_linked);
    const auto bytes = source_.key();
    if (!bytes) return bytes.error();
    const auto key = decode_bucket_key(*bytes);
    if (key) key_ = *key;
    return key ? success() : invalid_volume();
  }

  Status reserve() {
    const auto bytes = laid_out_bytes(volume);
    return cache.reserve(entry_, bytes, 0, bytes - std::min(bytes, tree_bytes(folder_)));
  }

  // Writes the object names for rclone. The file is renamed into place, as an earlier rclone may have left a symlink.
  Status write_names() {
    if (auto made = make_folder(folder_); !made) return made.error();
    const auto draft = entry_.folder + "/names";
    std::ofstream names(draft);
    std::uint64_t bytes = 0;
    const auto listed = for_linked_objects([&](const ListedObject& object) -> Status {
      names << object.path << '\n';
      bytes += object.version.bytes;
      const bool is_new = objects_.emplace(id_of(object.path), Object{object.version}).second;
      return is_new && objects_.size() <= volume.files && bytes <= volume.bytes ? success() : invalid_volume();
    });
    names.close();
    if (!listed ||
        (names && ::chmod(draft.c_str(), 0644) == 0 && ::rename(draft.c_str(), (folder_ + "/names").c_str()) == 0))
      return listed;
    return file_error(ReasonCode::path_not_written, "names", errno);
  }

  // An object store may send more than it listed, so measure the folder. Measuring takes at most a tenth of the time.
  bool keeps_to_its_room() {
    constexpr std::uint64_t slack_bytes = 64u << 20;
    if (const auto began = boot_now(); began >= measure_at_) {
      const auto bytes = tree_bytes(folder_);
      is_too_large_ = bytes > 2 * laid_out_bytes(volume) + slack_bytes;
      on_progress(std::min(bytes, volume.bytes));
      measure_at_ = boot_now() + std::max<Duration>(std::chrono::seconds(1), 9 * (boot_now() - began));
    }
    return !is_too_large_ && free_disk_bytes(folder_) >= options.disk_free_min / 2;
  }

  // An error of rclone's has as its text what it has printed.
  Status try_rclone(BucketStyle style, std::vector<std::string> words) {
    return options.run_rclone(
        owner_name(), user,
        {.words = std::move(words),
         .environment = rclone_variables({link_.address, key_}, style),
         .folder = folder_,
         .output = "printed",
         .goes_on = [&] { return !download.is_stopped() && (has_room_ = has_room_ && keeps_to_its_room()); }});
  }

  Status run_rclone(std::vector<std::string> words) {
    const auto ran = try_rclone(style_, std::move(words));
    if (!has_room_) return cache.no_room();
    return ran || download.is_stopped() ? source_.may_go_on() : bucket_failure(ran.error().text, {link_.address, key_});
  }

  Status find_style() {
    style_ = find_bucket_style(link_.address.endpoint, place_, std::bind_front(&LinkFiller::try_rclone, this));
    return source_.may_go_on();
  }

  Fd open_printed() const {
    return Fd(::open((folder_ + "/printed").c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  }

  bool has_checksums() const {
    return std::ranges::any_of(objects_, [](const auto& each) { return each.second.linked.md5 != 0; });
  }

  // Fails with the first object that is not marked `is_there`. If all are marked, clears the marks for the next check.
  Status expect_all() {
    if (std::ranges::all_of(objects_, [](const auto& each) { return each.second.is_there; })) {
      for (auto& each : objects_) each.second.is_there = false;
      return success();
    }
    return for_linked_objects([this](const ListedObject& object) -> Status {
      if (find(object.path)->is_there) return success();
      const auto code = object.version.md5 != 0 ? ReasonId(ReasonCode::object_changed) : ReasonCode::object_replaced;
      return refusal({code, {{"path", shown_path(object.path)}, {"place", link_.address.url()}}});
    });
  }

  Status check_bucket() {
    auto words = rclone_listing();
    if (!has_checksums()) std::erase(words, "--hash");
    words.insert(words.end(), {"--quiet", "--fast-list", "--files-from-raw=names", place_});
    if (auto ran = run_rclone(words); !ran) return ran;
    ObjectListReader reader([this](const ListedObject& listed) {
      if (auto* object = find(listed.path))
        *object = {object->linked, listed.version.modified_s, listed.version.is_same_as(object->linked)};
      return success();
    });
    const auto read = reader.add_file(open_printed().get());
    return read ? expect_all() : read;
  }

  bool has_only_linked_objects() {
    std::string printed;
    return run_rclone({"size", "--quiet", "--json", place_}) && read_at(open_printed().get(), 0, 256, printed) &&
           printed.contains("\"count\":" + std::to_string(objects_.size()) + ",");
  }

  // With a list of names, rclone asks for each folder by itself. Files of an earlier attempt are skipped by their size
  // and time. What the store has refused is not tried again.
  Status copy() {
    constexpr int attempts = 3;
    auto words = rclone_copying(place_, "files", has_checksums());
    words.emplace_back(has_only_linked_objects() ? "--fast-list" : "--files-from-raw=names");
    auto copied = run_rclone(words);
    for (int made = 1; made < attempts && !copied && copied.error().kind == ErrorKind::internal &&
                       reason_of(copied.error()).code == ReasonCode::objects_not_fetched;
         ++made)
      copied = run_rclone(words);
    return copied;
  }

  // Gives the copied objects to the daemon's user, makes them read-only, and removes all else. Follows no symlink.
  Status take(int parent, const std::string& name, const std::string& path) {
    const auto file = open_beneath(parent, name, O_RDONLY | O_NONBLOCK);
    struct stat facts {};
    ::fstat(file.get(), &facts);
    auto* object = S_ISREG(facts.st_mode) && facts.st_nlink == 1 ? find(path) : nullptr;
    if (S_ISDIR(facts.st_mode) && path.size() <= volume_path_bytes_max) {
      for (const auto& child : names_in(file.get())) {
        if (auto taken = take(file.get(), child, std::filesystem::path(path) / child); !taken) return taken;
      }
    } else if (object != nullptr) {
      object->is_there =
          facts.st_size == static_cast<off_t>(object->linked.bytes) && facts.st_mtime == object->listed_s;
    } else {
      return ::unlinkat(parent, name.c_str(), 0) == 0 ? success() : file_error(ReasonCode::path_not_read, path, errno);
    }
    if (::fchown(file.get(), ::geteuid(), ::getegid()) == 0 &&
        ::fchmod(file.get(), object != nullptr ? 0444 : 0555) == 0)
      return success();
    return file_error(ReasonCode::path_not_written, path, errno);
  }

  Status take_files() {
    const auto top = open_folder(entry_.folder);
    if (!top || ::rename((folder_ + "/files").c_str(), entry_.files_folder().c_str()) != 0)
      return file_error(ReasonCode::path_not_created, "files", errno);
    const auto taken = take(top->get(), "files", "");
    return taken ? expect_all() : taken;
  }

  VolumeCache::Entry& entry_;
  FillSource& source_;
  const VolumeLink& link_;
  const std::string folder_;
  const std::string place_ = rclone_place(link_.address);
  BucketKey key_;
  BucketStyle style_ = BucketStyle::in_path;
  std::unordered_map<std::uint64_t, Object> objects_;  // by id_of()
  Instant measure_at_{};
  bool is_too_large_ = false;
  bool has_room_ = true;
};

}  // namespace

Result<std::uint64_t> fill_link(const VolumeFill& fill, VolumeCache::Entry& entry, FillSource& source,
                                const VolumeLink& link) {
  if (auto filled = LinkFiller(fill, entry, source, link).run(); !filled) return filled.error();
  return laid_out_bytes(fill.volume);
}

}  // namespace hansa::staging
