// VolumeService: images that users keep under a name. Each architecture is an entry "image+NAME+ARCHITECTURE" in the
// catalogue of data sets, so quota and backups cover it.
#include <algorithm>

#include "messages/images.hpp"
#include "src/files/files.hpp"
#include "src/site/requests/uploaders.hpp"
#include "src/site/requests/volume_service.hpp"

namespace hansa {
namespace {

std::string name_of_saved_image(const Dataset& entry) {
  const auto first = entry.name.find('+') + 1;
  return entry.name.substr(first, entry.name.rfind('+') - first);
}

}  // namespace

Status VolumeService::save_image(const Caller& caller, const std::string& name, const std::vector<Volume>& image) {
  for (const auto& volume : image) {
    const NewDataset entry{.name = "image+" + name + "+" + volume.architecture, .image = volume.name};
    if (const auto added = add_version(caller, entry, volume); !added) return added.error();
  }
  return remove_image(caller, name, image);
}

std::map<std::string, std::vector<Volume>> VolumeService::saved_images(const Caller& caller) const {
  std::map<std::string, std::vector<Volume>> all;
  for (const auto& entry : catalogue_.list(volume_owner_of(caller))) {
    if (entry.image.empty()) continue;
    all[name_of_saved_image(entry)].push_back({.kind = VolumeKind::image,
                                               .hash = entry.versions.back().hash,
                                               .name = entry.image,
                                               .architecture = entry.name.substr(entry.name.rfind('+') + 1),
                                               .bytes = entry.versions.back().bytes});
  }
  return all;
}

Status VolumeService::remove_image(const Caller& caller, const std::string& name, const std::vector<Volume>& except) {
  const auto user = volume_owner_of(caller);
  auto entries = catalogue_.list(user);
  std::erase_if(entries, [&](const Dataset& each) { return each.image.empty() || name_of_saved_image(each) != name; });
  if (entries.empty()) return not_found({ReasonCode::image_not_saved, {{"image", staging::shown_path(name, 80)}}});
  for (const auto& entry : entries) {
    for (const auto& version : entry.versions) {
      if (std::ranges::count(except, version.hash, &Volume::hash) > 0) continue;
      if (const auto removed = catalogue_.remove(user, {entry.name, version.number}); !removed) return removed.error();
      store_of(caller).release(version.hash);
    }
  }
  return success();
}

}  // namespace hansa
