#include "src/site/staging/inputs/uploads.hpp"

#include <algorithm>

#include "messages/transfers.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {

static constexpr std::uint64_t reserve_divisor = 16;

std::vector<ContentHash> Uploads::missing(const Uploader& uploader, const std::vector<ContentHash>& hashes) const {
  auto absent = owners_.missing(uploader.owner(), hashes);
  if (!uploader.job) return absent;
  if (!absent.empty()) {
    owners_.grant(uploader.owner(), inputs_of(*uploader.job));
    absent = owners_.missing(uploader.owner(), absent);
  }
  owners_.grant(uploader.user, without(hashes, absent));  // so these chunks count against the user's share
  return absent;
}

std::vector<ContentHash> Uploads::inputs_of(const JobId& job) const {
  auto inputs = bundles_.get(job_inputs_holder(job));
  if (!inputs) inputs = bundles_.get(job_inputs_holder({.store = job.store, .number = job.number}));  // or its array's
  return inputs ? chunks_of(*inputs) : std::vector<ContentHash>();
}

Status Uploads::put_frame(const Uploader& uploader, const ContentHash& hash, std::string_view zstd) const {
  if (auto admitted = admit(uploader, hash, zstd.size()); !admitted) return admitted;
  if (auto stored = chunks_.put_frame(hash, zstd); !stored) return stored.error();
  note_sent(uploader, hash, zstd.size());
  return success();
}

Status Uploads::put_bytes(const Uploader& uploader, const ContentHash& hash, std::string_view bytes) const {
  if (auto admitted = admit(uploader, hash, bytes.size()); !admitted) return admitted;
  if (auto stored = chunks_.put_bytes(hash, bytes); !stored) return stored;
  note_sent(uploader, hash, chunks_.stored_bytes(hash));
  return success();
}

Status Uploads::admit(const Uploader& uploader, const ContentHash& hash, std::uint64_t bytes) const {
  const auto percent = options_.upload_share_percent;
  if (uploader.is_operator || percent >= 100 || owners_.has(uploader.owner(), hash)) return success();
  const auto own = owners_.bytes_sent_by(uploader.user) + owners_.held().use_of(uploader.user).stored;
  const auto left_for_others = (own + bytes) * (100 - percent) / percent;
  const auto wanted_of = [&](std::uint64_t capacity) { return bytes + left_for_others + capacity / reserve_divisor; };
  const auto fits = [&] {
    const auto capacity = chunks_.capacity(options_.disk_free_min);
    return wanted_of(capacity) <= capacity && chunks_.shrink_to(capacity - wanted_of(capacity));
  };
  if (fits()) return success();
  const auto wanted = wanted_of(chunks_.capacity(options_.disk_free_min));
  options_.make_room(wanted + wanted / (reserve_divisor - 1));  // a fraction of the freed space goes to the reserve
  if (fits()) return success();
  return overloaded({ReasonCode::upload_share_used, {{"bytes", own}}});
}

// At least 16 KiB are always granted, so that a short log comes home even when the share is full.
std::uint64_t Uploads::reserve(const HeldShares::Wish& wish) const {
  constexpr std::uint64_t granted_min = 16u << 10;
  const auto percent = options_.upload_share_percent;
  if (percent >= 100) return wish.bytes;
  const auto room_after = [&, sent = owners_.bytes_sent_by(wish.party)](const HeldShares::Use& use) {
    const auto less = [](std::uint64_t from, std::uint64_t taken) { return from - std::min(from, taken); };
    const auto capacity = chunks_.capacity(options_.disk_free_min);
    const auto free = less(capacity - capacity / reserve_divisor, chunks_.totals().bytes);
    const auto own = sent + use.stored;
    return std::max(granted_min, less((free + own) / 100 * percent, own + use.coming));
  };
  const auto try_to = [&] { return owners_.held().reserve(wish, room_after); };
  if (try_to() == wish.bytes) return wish.bytes;
  chunks_.shrink_to(0);
  if (try_to() == wish.bytes) return wish.bytes;
  const auto wanted = (wish.bytes + owners_.held().use_of(wish.party).stored) / percent * 100;
  options_.make_room(wanted + wanted / (reserve_divisor - 1));
  return try_to();
}

void Uploads::note_sent(const Uploader& uploader, const ContentHash& hash, std::uint64_t bytes) const {
  owners_.note_sent(uploader.user, hash, bytes);
  if (uploader.job) owners_.note_sent(uploader.owner(), hash, bytes);
}

std::vector<ContentHash> without(std::vector<ContentHash> hashes, const std::vector<ContentHash>& sorted) {
  std::erase_if(hashes, [&](const auto& hash) { return std::binary_search(sorted.begin(), sorted.end(), hash); });
  return hashes;
}

}  // namespace hansa::staging
