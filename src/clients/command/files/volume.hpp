#pragma once

#include "hansa/types/volume.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/files/volumes/volume_pack.hpp"

namespace hansa::client {

// Empty if the user has none.
std::string users_cache_folder();

// Uploads a folder as a volume, and sends only the chunks that the daemon lacks. Unchanged files are not read again, as
// their hashes are kept in ~/.cache/hansa/volumes. Sets the volume's kind, hash, bytes and files.
Result<Volume> send_volume(Daemon& daemon, const staging::VolumeSource& source);

// Drops the kept hashes of a folder that will not be sent again.
void forget_chunks_of(const staging::VolumeSource& source);

Result<staging::VolumeLimits> ask_volume_limits(Daemon& daemon);

// Fails with `not_found` unless the daemon holds the volume for this user. Sets the volume's hash, bytes and files.
Result<Volume> find_volume(Daemon& daemon, const ContentHash& hash);

}  // namespace hansa::client
