// ImageFetcher: images that users save under a name, from an upload or with their own login at a registry.
#include <nlohmann/json.hpp>

#include "messages/datasets.hpp"
#include "messages/images.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/text/base64.hpp"
#include "src/files/files.hpp"
#include "src/files/images/fetch_cache.hpp"
#include "src/files/images/uploaded_archive.hpp"
#include "src/platform/image_fetch/image_fetcher.hpp"
#include "src/site/requests/uploaders.hpp"

namespace hansa {
namespace {

// The path of the upload's only file. It is empty until the whole file has arrived.
std::string uploaded_file(const staging::UserVolumes& store, const UploadName& upload) {
  std::string file;
  const auto folder = store.selection_folder(upload);
  staging::for_each_name(folder, [&](const std::string& name) { file = folder + "/" + name; });
  return file;
}

// Stops the unpacking if the image exceeds its size limit, or takes more disk space than is still free.
Status check_opened_size(const images::FetchOptions& options) {
  constexpr std::uint64_t copies_max = 4;  // the image as uploaded, uncompressed, unpacked, and as an OCI layout
  const auto bytes = staging::tree_bytes(options.cache);
  if (bytes / copies_max > options.bytes_max)
    return refusal({ReasonCode::image_unpacks_too_large, {{"most_bytes", options.bytes_max}}});
  if (bytes > staging::free_disk_bytes(options.cache)) return refusal(ReasonCode::volume_disk_full);
  return options.progress(0, 0);
}

}  // namespace

// The login is for the registry that the user named: a mirror never gets it.
ImageFetcher::Fetched ImageFetcher::fetch_with_login(const Caller& caller, const ImageToSave& image,
                                                     const std::string& work) {
  const auto reference = images::parse_reference(image.reference);
  if (!reference) return reference.error();
  if (image.user.empty()) return fetch_now(caller, *reference, false);
  nlohmann::json logins;
  logins["auths"][reference->registry]["auth"] = to_base64(image.user + ":" + image.password, Base64::padded);
  const auto file = work + "/logins.json";
  if (!replace_file(file, logins.dump(), {})) return staging::file_error(ReasonCode::path_not_written, file, errno);
  return fetch_now(caller, *reference, false, file);
}

ImageFetcher::Fetched ImageFetcher::take_upload(const Caller& caller, const ImageToSave& image,
                                                images::FetchOptions options) {
  options.progress = [before = options](std::uint64_t, std::uint64_t) { return check_opened_size(before); };
  const auto file = uploaded_file(volumes_.store_of(caller), image.upload);
  const auto opened = images::open_uploaded_archive(file, image.name, options);
  return opened ? images::fetch_image(*opened, options, sink_for(caller)) : opened.error();
}

Result<UploadState> ImageFetcher::save_now(const Caller& caller, const ImageToSave& image) {
  const auto options = options_for(caller, image_rules());
  if (!options) return options.error();
  images::FetchCache cache(*options);
  if (auto opened = cache.open("saving " + to_hex(volume_owner_of(caller))); !opened) return opened.error();
  cache.sweep();
  auto apart = *options;
  apart.cache = cache.work();
  if (::chmod(apart.cache.c_str(), 0700) != 0)
    return staging::file_error(ReasonCode::path_not_written, apart.cache, errno);
  const bool is_upload = image.reference.empty();
  const auto fetched = is_upload ? take_upload(caller, image, apart) : fetch_with_login(caller, image, apart.cache);
  const auto kept = fetched ? volumes_.save_image(caller, image.name, *fetched) : fetched.error();
  if (is_upload && (kept || kept.error().kind == ErrorKind::refused))
    volumes_.store_of(caller).drop_upload(image.upload.dataset);
  if (!kept) return kept.error();
  return UploadState::stored;
}

Result<UploadState> ImageFetcher::save(const Caller& caller, const ImageToSave& image) {
  constexpr std::size_t answers_max = 1'024;
  const auto ends_within = [](const auto& future, Duration time) {
    return future.wait_for(time) == std::future_status::ready;
  };
  const auto key = images::digest_of(to_hex(volume_owner_of(caller)) + '\n' + image.name + '\n' + image.reference +
                                     '\n' + image.user + '\n' + image.password + '\n' + image.upload.selection);
  std::unique_lock lock(mutex_);
  if (!saving_.contains(key)) {
    if (image.reference.empty() && uploaded_file(volumes_.store_of(caller), image.upload).empty())
      return UploadState::incomplete;
    if (saving_.size() >= answers_max)
      std::erase_if(saving_, [&](const auto& each) { return ends_within(each.second, {}); });
    const auto told = std::make_shared<std::promise<Result<UploadState>>>();
    saving_[key] = told->get_future().share();
    fetches_.ask_for<UploadState>(
        {std::chrono::hours(24), overloaded(ReasonCode::image_interrupted)},
        [=, this] { return save_now(caller, image); },
        [told](Result<UploadState> state) { told->set_value(std::move(state)); }, holder_of(caller));
  }
  const auto answer = saving_[key];
  lock.unlock();
  if (!ends_within(answer, std::chrono::seconds(1))) return UploadState::storing;
  lock.lock();
  saving_.erase(key);
  return answer.get();
}

}  // namespace hansa
