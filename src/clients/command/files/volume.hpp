// Uploads a folder as a volume.
#pragma once

#include "hansa/types/volume.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/files/volumes/volume_pack.hpp"

namespace hansa::client {

// Sends the chunks that the daemon lacks. Files that are as they were at the last upload are not read again: their
// hashes are kept in ~/.cache/hansa/volumes. Sets kind, hash, bytes and files.
Result<Volume> send_volume(Daemon& daemon, const staging::VolumeSource& source);

// Drops the kept hashes of a folder that will not be sent again.
void forget_chunks_of(const staging::VolumeSource& source);

Result<staging::VolumeLimits> ask_volume_limits(Daemon& daemon);

// `not_found` unless the daemon holds it for this user. Sets hash, bytes and files.
Result<Volume> find_volume(Daemon& daemon, const ContentHash& hash);

}  // namespace hansa::client
