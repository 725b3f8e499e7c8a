// ImageFetcher: fetches images for users of the API and the page, from the registries that the policy lists.
// The operator's templates and list may name any image, also an archive.
#pragma once

#include <atomic>
#include <future>
#include <map>
#include <mutex>

#include "src/base/os/adapter.hpp"
#include "src/files/images/fetch.hpp"
#include "src/platform/image_fetch/image_access.hpp"
#include "src/platform/templates/catalogue.hpp"
#include "src/scheduling/policy/rules.hpp"
#include "src/site/config/active_policy.hpp"
#include "src/site/requests/volume_service.hpp"

namespace hansa {

class ImageFetcher final : public ImageAccess {
 public:
  // Everything that is passed by reference must outlive this object.
  ImageFetcher(const SiteConfig& config, const ActivePolicy& policy, ApiHandler& api, VolumeService& volumes,
               const templates::Catalogue& catalogue, AdapterHost& adapters)
      : config_(config),
        policy_(policy),
        api_(api),
        volumes_(volumes),
        catalogue_(catalogue),
        fetches_(adapters, {.name = "images", .sharing = rule_of(SharedResource::image_fetches)}),
        quotes_(adapters, {.name = "images", .sharing = rule_of(SharedResource::image_quotes)}) {}

  Result<std::vector<Volume>> fetch(const Caller& caller, const std::string& reference, bool for_quote) override;
  Result<UploadState> save(const Caller& caller, const ImageToSave& image) override;
  std::map<std::string, std::vector<Volume>> saved(const Caller& caller) override {
    return volumes_.saved_images(caller);
  }
  Status remove(const Caller& caller, const std::string& name) override { return volumes_.remove_image(caller, name); }
  std::vector<std::string> registries() override { return image_rules().registries; }
  // Ends all fetches, and all waiting for them.
  void stop() { stopping_ = true; }

 private:
  using Fetched = Result<std::vector<Volume>>;

  ImageRules image_rules() const;
  images::VolumeSink sink_for(const Caller& caller);
  Fetched fetch_now(const Caller& caller, images::Reference image, bool for_quote, const std::string& logins = {});
  Result<images::FetchOptions> options_for(const Caller& caller, const ImageRules& rules);
  std::shared_future<Fetched> start_or_join(const Caller& caller, const images::Reference& image, bool for_quote);
  // These three and save() are defined in image_saving.cpp.
  Result<UploadState> save_now(const Caller& caller, const ImageToSave& image);
  Fetched fetch_with_login(const Caller& caller, const ImageToSave& image, const std::string& work);
  Fetched take_upload(const Caller& caller, const ImageToSave& image, images::FetchOptions options);

  const SiteConfig& config_;
  const ActivePolicy& policy_;
  ApiHandler& api_;
  VolumeService& volumes_;
  const templates::Catalogue& catalogue_;
  std::atomic<bool> stopping_ = false;
  std::mutex mutex_;
  std::map<std::string, std::shared_future<Fetched>> running_;             // by user and image
  std::map<std::string, std::shared_future<Result<UploadState>>> saving_;  // kept until save() has returned the result
  const Adapter<> fetches_;
  const Adapter<> quotes_;  // a quote only reads a manifest, and must not wait behind a fetch
};

}  // namespace hansa
