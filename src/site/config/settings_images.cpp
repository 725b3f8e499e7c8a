// The keys of [images] in hansad.toml. The policy file decides which images a site accepts.
#include "src/site/config/setting.hpp"

namespace hansa {

std::vector<Setting> image_settings() {
  return {
      switch_setting({"images", "enabled",
                      "Run jobs in container images, if this machine can. 'hansa init' turns it on for a new site."},
                     HANSA_AT(images.enabled)),
      size_setting({"images", "unpacked_bytes_max", "The most disk space of one unpacked image."},
                   HANSA_AT(images.unpacked_bytes_max), 1ull << 20, 100ull << 40),
      number_setting({"images", "files_max", "The most files, folders and links in one unpacked image."},
                     HANSA_AT(images.files_max), 1, 100'000'000),
      optional_path_setting({"images", "auth_file",
                             "Logins, as 'skopeo login --authfile' writes them, with which hansad fetches images for "
                             "the API and the page. Every user of this site can run what they give access to."},
                            HANSA_AT(images.auth_file)),
  };
}

}  // namespace hansa
