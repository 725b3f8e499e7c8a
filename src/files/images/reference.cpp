#include "src/files/images/reference.hpp"

#include <arpa/inet.h>
#include <sodium.h>

#include <algorithm>
#include <array>
#include <optional>

#include "hansa/types/hex.hpp"
#include "messages/images.hpp"
#include "src/files/files.hpp"

namespace hansa::images {
namespace {

constexpr auto nowhere = std::string_view::npos;
constexpr std::string_view capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

bool is_allowed(char letter, std::string_view others) {
  return (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9') || others.find(letter) != nowhere;
}

bool is_word(std::string_view text, std::string_view others) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [&](char each) { return is_allowed(each, others); });
}

bool is_repository_path(const std::string& path) {
  const auto framed = "/" + path + "/";
  return is_word(path, "._-/") && framed.find("//") == nowhere && framed.find("/.") == nowhere;
}

std::optional<std::string_view> take_suffix(std::string_view& text, char mark) {
  const auto at = text.rfind(mark);
  if (at == nowhere) return std::nullopt;
  const auto suffix = text.substr(at + 1);
  text = text.substr(0, at);
  return suffix;
}

// Docker's rule: the first part names a registry if it looks like an address. Pyxis marks it with '#'.
std::string take_registry(std::string_view& text) {
  const auto end = text.find_first_of("/#");
  if (end == nowhere) return "docker.io";
  const bool is_marked = text[end] == '#';
  auto first = text.substr(0, end);
  if (is_marked) first.remove_prefix(first.rfind('@') + 1);  // drop "USER@": the Docker login names the user
  const bool is_address = first == "localhost" || first.find_first_of(".:") != nowhere;
  if (!is_marked && !is_address) return "docker.io";
  text.remove_prefix(end + 1);
  std::string registry(first);
  for (auto& letter : registry) {
    if (capitals.find(letter) != nowhere) letter = static_cast<char>(letter - 'A' + 'a');
  }
  if (registry == "index.docker.io" || registry == "registry-1.docker.io") return "docker.io";
  return is_address ? registry : registry + ":443";
}

std::optional<Reference> in_registry(std::string_view text) {
  if (text.starts_with("docker://")) text.remove_prefix(9);
  if (text.ends_with(".sqsh") || text.ends_with(".sif") || text.ends_with(".tar")) return std::nullopt;
  Reference read{.registry = take_registry(text)};
  const auto digest = take_suffix(text, '@');
  const auto tag = take_suffix(text, ':');
  if (digest && !is_digest(*digest)) return std::nullopt;
  if (tag && (tag->size() > 128 || !is_word(*tag, std::string(capitals) + "._-"))) return std::nullopt;
  read.digest = digest.value_or("");
  read.tag = tag.value_or(digest ? "" : "latest");
  read.path = (read.registry == "docker.io" && text.find('/') == nowhere ? "library/" : "") + std::string(text);
  const bool has_address =
      is_word(read.registry, ".:-[]") && is_allowed(read.registry.front(), "[") && !read.registry.ends_with(':');
  if (!has_address || !is_repository_path(read.path) || read.repository().size() > 255) return std::nullopt;
  return read;
}

std::optional<Reference> in_archive(std::string_view transport, std::string_view rest) {
  const auto colon = rest.find(':');
  if (rest.empty() || colon == 0 || rest.size() > 4'096 || rest.find('\0') != nowhere) return std::nullopt;
  return Reference{.transport = std::string(transport),
                   .path = std::string(rest.substr(0, colon)),
                   .tag = std::string(colon == nowhere ? "" : rest.substr(colon + 1))};
}

bool names_squash_file(std::string_view text) {
  return (text.ends_with(".sif") || text.ends_with(".sqsh") || text.ends_with(".squashfs")) && text.size() <= 4'096 &&
         text.find("://") == nowhere && text.find('\0') == nowhere;
}

}  // namespace

bool Reference::is_on_loopback() const {
  const auto host = registry.substr(0, registry.find(':'));
  in_addr address{};
  return host == "localhost" || (host.starts_with("127.") && ::inet_pton(AF_INET, host.c_str(), &address) == 1);
}

std::string Reference::repository() const {
  if (!is_archive()) return registry + "/" + path;
  auto file = path.substr(path.rfind('/') + 1, 128);
  // Restore the ending if the name was cut: hosts recognise a SIF image by it.
  if (is_squash_file() && path.ends_with(".sif") && !file.ends_with(".sif")) file += ".sif";
  const auto others = std::string(capitals) + ".-";
  std::replace_if(
      file.begin(), file.end(), [&](char letter) { return !is_allowed(letter, others); }, '_');
  return "archive/" + file;
}

std::string Reference::name() const {
  return repository() + (tag.empty() || is_archive() ? "" : ":" + tag) + (digest.empty() ? "" : "@" + digest);
}

bool Reference::means(std::string_view fetched) const {
  return digest.empty() ? fetched.starts_with(name() + "@") : fetched.ends_with("@" + digest);
}

std::string Reference::source() const {
  if (is_archive()) return transport + ":" + path + (tag.empty() ? "" : ":" + tag);
  return "docker://" + repository() + (digest.empty() ? ":" + tag : "@" + digest);
}

Result<Reference> parse_reference(std::string_view text) {
  const bool is_archive = text.starts_with("oci-archive:") || text.starts_with("docker-archive:");
  if (!is_archive && names_squash_file(text)) return Reference{.transport = "squashfs", .path = std::string(text)};
  const auto colon = text.find(':');
  const auto read = is_archive ? in_archive(text.substr(0, colon), text.substr(colon + 1)) : in_registry(text);
  if (!read) return usage_error({ReasonCode::image_name_wrong, {{"image", staging::shown_path(text)}}});
  return *read;
}

bool is_digest(std::string_view text) {
  return text.size() == 71 && text.starts_with("sha256:") && text.find_first_not_of("0123456789abcdef", 7) == nowhere;
}

std::string digest_of(std::string_view bytes) {
  std::array<std::uint8_t, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256(hash.data(), reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
  return "sha256:" + to_hex(hash.data(), hash.size());
}

}  // namespace hansa::images
