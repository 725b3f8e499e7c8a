// VolumeService: folders that are uploaded in pieces. Storing gigabytes takes longer than a proxy waits for an answer,
// so a worker does it, and the client asks again.
#include <unistd.h>

#include "messages/limits.hpp"
#include "messages/requests.hpp"
#include "src/site/requests/uploaders.hpp"
#include "src/site/requests/volume_service.hpp"

namespace hansa {
namespace {

Status check_upload_name(const UploadName& upload) {
  if (is_dataset_name(upload.selection)) return check_dataset_name(upload.dataset);
  return usage_error(in_field("selection", ReasonCode::must_be_short_name));
}

staging::VolumeSource counting_files(const std::string& folder, std::uint64_t& count) {
  return {.folder = folder, .ignores = [&count](const std::string&, bool is_folder) {
            count += is_folder ? 0 : 1;
            return false;
          }};
}

std::uint64_t files_below(const std::string& folder) {
  std::uint64_t count = 0;
  (void)staging::walk_volume(counting_files(folder, count), [](const auto&, const auto&) { return success(); });
  return count;
}

}  // namespace

Result<std::uint64_t> VolumeService::put_piece(const Caller& caller, const UploadName& upload, const FilePiece& piece) {
  if (auto named = check_upload_name(upload); !named) return named.error();
  return store_of(caller).write_piece(upload, piece);
}

std::map<std::string, std::uint64_t> VolumeService::list_uploads(const Caller& caller) {
  return store_of(caller).unfinished_uploads();
}

Status VolumeService::discard_upload(const Caller& caller, const std::string& dataset) {
  auto named = check_dataset_name(dataset);
  if (named) store_of(caller).drop_upload(dataset);
  return named;
}

// Counts the files again while packing them, because a member of the same organisation may discard the upload.
Result<UploadProgress> VolumeService::store_upload(const Caller& caller, const UploadName& upload, std::uint64_t files,
                                                   std::atomic<std::uint64_t>& stored_bytes) {
  auto& store = store_of(caller);
  const auto folder = store.selection_folder(upload);
  const auto earlier = store.volume_of(upload);
  if (!earlier && files_below(folder) != files) return UploadProgress{};
  std::uint64_t packed = 0;
  const auto on_chunk = [&](std::uint64_t bytes) -> Status {
    stored_bytes += bytes;
    return stopping_ ? unreachable({ReasonCode::site_not_ready, {{"site", self().value}}}) : may_go_on(caller.user);
  };
  const auto volume = earlier ? store.find(*earlier) : add_folder(caller, counting_files(folder, packed), on_chunk);
  if (!volume) return volume.error();
  if (!earlier && packed != files) return UploadProgress{};
  if (const auto added = add_version(caller, {.name = upload.dataset}, *volume); !added) return added.error();
  if (!earlier) store.close_upload(upload, volume->hash);
  return UploadProgress{UploadState::stored, volume->bytes};
}

// Starts storing the upload, or returns the task that already does. Null if the caller has too many uploads. Results
// that no client fetched may be dropped, since asking again gives the same result.
std::shared_ptr<VolumeService::Storing> VolumeService::start_or_join(const Caller& caller, const UploadName& upload,
                                                                     std::uint64_t files) {
  constexpr std::size_t answers_max = 1'024;
  const auto key = store_of(caller).selection_folder(upload);
  const auto has_ended = [](const auto& each) { return each.second->ends_within(Duration(0)); };
  const std::lock_guard lock(storing_mutex_);
  if (const auto known = storing_.find(key); known != storing_.end()) return known->second;
  if (storing_.size() >= answers_max) std::erase_if(storing_, has_ended);
  const auto storing = std::make_shared<Storing>();
  const auto task = [this, caller, upload, files, storing, key] {
    const auto progress = store_upload(caller, upload, files, storing->bytes);
    if (progress && progress->state == UploadState::stored)
      forget_storing(key);  // don't cache success: the data set may be removed before the next call
    storing->told.set_value(progress);
  };
  if (!upload_workers_.post(holder_of(caller), task)) return nullptr;
  return storing_[key] = storing;
}

void VolumeService::forget_storing(const std::string& key) {
  const std::lock_guard lock(storing_mutex_);
  storing_.erase(key);
}

Result<UploadProgress> VolumeService::finish_upload(const Caller& caller, const UploadName& upload,
                                                    std::uint64_t files) {
  if (auto named = check_upload_name(upload); !named) return named.error();
  if (auto named = check_own_name(caller, upload.dataset); !named) return named.error();
  if (auto fits = volumes_.options().limits.check(0, files); !fits) return fits.error();
  auto& store = store_of(caller);
  const auto folder = store.selection_folder(upload);
  if (::access(folder.c_str(), F_OK) != 0 && !store.volume_of(upload)) return UploadProgress{};
  const auto storing = start_or_join(caller, upload, files);
  if (!storing) return overloaded({ReasonCode::too_many_at_once, {{"what", "uploads"}}});
  if (!storing->ends_within(std::chrono::seconds(1))) return UploadProgress{UploadState::storing, storing->bytes};
  forget_storing(folder);
  return storing->answer.get();
}

}  // namespace hansa
