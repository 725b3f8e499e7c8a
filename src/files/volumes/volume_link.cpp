#include "src/files/volumes/volume_link.hpp"

#include <ctime>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>

#include "hansa/types/ids.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/datasets.hpp"
#include "src/files/files.hpp"

namespace hansa::staging {
namespace {

constexpr std::string_view link_mark = "hansa-link-1\n";

bool is_word_with(std::string_view text, std::string_view signs) {
  return text.size() <= 255 && std::ranges::all_of(text, [&](char c) {
           return std::isalnum(static_cast<unsigned char>(c)) != 0 || signs.find(c) != signs.npos;
         });
}

bool is_key_part(std::string_view text) {
  return text.size() <= 255 && std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

// Refuses names that rclone escapes, because the file would get another name than the list has. rclone prints control
// characters as symbols from U+2400 on, "." and ".." with full-width dots, and other odd bytes after U+201B.
bool is_object_path(const std::string& path) {
  const auto has = [parts = "/" + path + "/"](const char* text) { return parts.find(text) != parts.npos; };
  return check_volume_path(path) && shown_as_utf8(path) == path &&
         std::ranges::none_of(std::array{"\n", "\r", "\xe2\x90", "‛", "/．/", "/．．/"}, has);
}

Result<ListedObject> parse_object(std::string_view line) {
  const auto fields = nlohmann::json::parse(line, nullptr, false);
  const auto text_at = [&](const char* pointer) {
    const nlohmann::json::json_pointer place(pointer);
    return fields.contains(place) && fields.at(place).is_string() ? fields.at(place).get<std::string>() : "";
  };
  std::tm time{};
  if (!fields.contains("Size") || !fields.at("Size").is_number_unsigned() ||
      fields.at("Size") > std::uint64_t{1} << 50 ||
      ::strptime(text_at("/ModTime").c_str(), "%Y-%m-%dT%H:%M:%S", &time) == nullptr)
    return invalid_volume();
  const auto md5 = text_at("/Hashes/md5") + text_at("/Hashes/MD5");
  ListedObject object{
      text_at("/Path"),
      {fields.at("Size").get<std::uint64_t>(), ::timegm(&time), std::strtoull(md5.substr(0, 16).c_str(), nullptr, 16)},
      line,
      text_at("/Tier")};
  if (is_object_path(object.path)) return object;
  return refusal({ReasonCode::object_name_invalid, {{"path", shown_path(object.path)}}});
}

}  // namespace

Status check_bucket_access(const BucketAccess& access) {
  const auto& [endpoint, region, bucket, prefix] = access.address;
  const auto invalid = [](const char* part, const char* example) {
    return usage_error({ReasonCode::bucket_invalid, {{"part", part}, {"example", example}}});
  };
  if (!is_word_with(endpoint, ".-_:/[]")) return invalid("endpoint", "https://oss-cn-shanghai.aliyuncs.com");
  if (!is_word_with(region, ".-_")) return invalid("region", "cn-north-1");
  if (!is_word_with(bucket, ".-_") || !check_volume_path(bucket)) return invalid("bucket", "s3://lab/scans");
  if (!prefix.empty() && !is_object_path(prefix)) return invalid("prefix", "s3://lab/scans");
  const auto& [id, secret] = access.key;
  if (is_key_part(id) && is_key_part(secret) && id.empty() == secret.empty()) return success();
  return invalid("key", "access_key_id = …, secret_access_key = …");
}

std::string encode_link(const VolumeLink& link) {
  std::ostringstream text;
  text << link_mark << link.owner << ' ' << to_hex(link.list) << ' ' << link.bytes << ' ' << link.files;
  const auto& [endpoint, region, bucket, prefix] = link.address;
  for (const auto& part : {endpoint, region, bucket, prefix}) text << ' ' << std::quoted(part);
  return text.str() + "\n";
}

std::optional<VolumeLink> decode_link(std::string_view bytes) {
  if (!bytes.starts_with(link_mark)) return std::nullopt;
  std::istringstream text{std::string(bytes.substr(link_mark.size()))};
  VolumeLink link;
  std::string list;
  text >> link.owner >> list >> link.bytes >> link.files;
  auto& [endpoint, region, bucket, prefix] = link.address;
  for (auto* part : {&endpoint, &region, &bucket, &prefix}) text >> std::quoted(*part);
  const auto hash = parse_hash(list);
  if (!text || !hash || !check_bucket_access({link.address, {}})) return std::nullopt;
  link.list = *hash;
  return link;
}

std::string encode_bucket_key(const BucketKey& key) {
  return key.id + " " + key.secret;
}

std::optional<BucketKey> decode_bucket_key(std::string_view bytes) {
  const auto space = bytes.find(' ');
  const auto id = bytes.substr(0, space), secret = bytes.substr(space + 1);
  if (space == bytes.npos || !is_key_part(id) || !is_key_part(secret)) return std::nullopt;
  return BucketKey{std::string(id), std::string(secret)};
}

Status ObjectListReader::add(std::string_view piece) {
  constexpr std::size_t line_bytes_max = 16'384;
  while (!piece.empty()) {
    const auto end = piece.find('\n');
    rest_ += piece.substr(0, end);
    if (rest_.size() > line_bytes_max) return invalid_volume();
    if (end == piece.npos) break;
    piece.remove_prefix(end + 1);
    const auto line = rest_.substr(0, rest_.find_last_not_of(",\r") + 1);
    rest_.clear();
    if (line.empty() || line == "[" || line == "]") continue;
    const auto object = parse_object(line);
    if (auto visited = object ? visit_(*object) : object.error(); !visited) return visited;
  }
  return success();
}

Status ObjectListReader::add_file(int file) {
  std::string piece;
  for (std::uint64_t offset = 0; read_at(file, offset, 1u << 20, piece); offset += piece.size()) {
    if (piece.empty()) return finish();
    if (auto added = add(piece); !added) return added;
  }
  return file_error(ReasonCode::path_not_read, "objects", errno);
}

Status ObjectListReader::add_volume(const ContentHash& list, const ReadChunk& read) {
  constexpr std::uint64_t list_bytes_max = std::uint64_t{16} << 30;
  const auto index = read_index(list, read);
  if (!index) return index.error();
  if (index->files != 1 || index->bytes > list_bytes_max) return invalid_volume();
  const auto done = for_each_part(*index, read, [&](const VolumePart& part) -> Status {
    for (const auto& chunk : part.chunks) {
      const auto bytes = read(chunk.hash);
      if (auto added = bytes ? add(*bytes) : bytes.error(); !added) return added;
    }
    return success();
  });
  return done ? finish() : done;
}

}  // namespace hansa::staging
