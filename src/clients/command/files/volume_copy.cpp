#include "src/clients/command/files/volume_copy.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/files/volumes/volume_layout.hpp"

namespace hansa::client {
namespace {

// Whether a link may lead out of the folder. A host could plant such a link, and a later upload would then send the
// user's file behind it. A target like "a/../b" counts too, because "a" may itself be a link.
bool is_link_to_outside(const staging::VolumeEntry& entry) {
  if (entry.kind != EntryKind::link) return false;
  const std::filesystem::path target = entry.target;
  return target.is_absolute() || (entry.target.contains("..") && target != target.lexically_normal()) ||
         staging::leads_out((staging::parent_of(entry.path) / target).lexically_normal().native());
}

Status write_volume(Daemon& daemon, const ContentHash& volume, Fd folder) {
  const staging::ReadChunk read = [&](const ContentHash& hash) -> Result<std::string> {
    const auto reply = daemon.ask({.target = "/v1/volumes/" + to_hex(volume) + "/chunks/" + to_hex(hash)});
    return reply ? staging::open_chunk(hash, reply->body) : reply.error();
  };
  const auto index = staging::read_index(volume, read);
  if (!index) return index.error();
  const auto mask = ::umask(0);
  ::umask(mask);
  staging::VolumeLayout layout(std::move(folder), VolumeKind::dataset, read);
  layout.leave_writable(mask);
  return staging::for_each_part(*index, read, [&](staging::VolumePart part) {
    for (const auto& entry : part.entries) {
      if (is_link_to_outside(entry))
        complain(tr("left out: {} is a link that may lead out of the data set", staging::in_quotes(entry.path)));
    }
    std::erase_if(part.entries, is_link_to_outside);
    return layout.add(part);
  });
}

}  // namespace

Status copy_volume(Daemon& daemon, const ContentHash& volume, const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::create_directories(folder, error);
  auto opened = staging::make_folder(folder);
  if (!opened) return usage_error(reason_of(opened.error()));
  if (!fs::is_empty(folder, error))
    return usage_error(tr("{} is not empty: name a new folder", staging::in_quotes(folder)));
  return write_volume(daemon, volume, std::move(*opened));
}

}  // namespace hansa::client
