#include "src/gateway/files/upload_parts.hpp"

#include <algorithm>

#include "hansa/types/bundle.hpp"
#include "messages/requests.hpp"
#include "messages/transfers.hpp"

namespace hansa::gateway {

Status UploadParts::keep(const Part& part) {
  const std::lock_guard lock(mutex_);
  auto bytes = take_with(part);
  if (!bytes) return bytes.error();
  uploads_.push_back({.person = part.person, .name = part.upload, .bytes = std::move(*bytes)});
  if (uploads_.size() > uploads_max) make_room();
  return success();
}

Result<std::string> UploadParts::finish(const Part& last) {
  const std::lock_guard lock(mutex_);
  return take_with(last);
}

Result<std::string> UploadParts::take_with(const Part& part) {
  if (part.upload.size() > name_bytes_max)
    return usage_error(in_field("upload", {ReasonCode::must_be_shorter, {{"most", name_bytes_max}}}));
  if (part.offset > chunk_bytes_max || part.bytes.size() > chunk_bytes_max - part.offset)
    return usage_error(in_field("upload", ReasonCode::upload_parts_too_large));
  const auto is_meant = [&](const Upload& each) { return each.person == part.person && each.name == part.upload; };
  const auto found = std::find_if(uploads_.begin(), uploads_.end(), is_meant);
  if (part.offset > (found == uploads_.end() ? 0 : found->bytes.size()))
    return not_found(in_field("offset", ReasonCode::upload_parts_missing));
  std::string bytes;
  if (found != uploads_.end()) {
    bytes = std::move(found->bytes);
    uploads_.erase(found);
  }
  bytes.resize(part.offset);
  bytes += part.bytes;
  return bytes;
}

void UploadParts::make_room() {
  const auto share_of = [&](const Upload& upload) {
    return std::count_if(uploads_.begin(), uploads_.end(),
                         [&](const Upload& each) { return each.person == upload.person; });
  };
  const auto has_fewer = [&](const Upload& a, const Upload& b) { return share_of(a) < share_of(b); };
  uploads_.erase(std::max_element(uploads_.begin(), uploads_.end(), has_fewer));
}

}  // namespace hansa::gateway
