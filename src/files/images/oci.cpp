#include "src/files/images/oci.hpp"

#include <nlohmann/json.hpp>
#include <optional>

#include "src/base/os/replace_file.hpp"
#include "src/files/beneath.hpp"
#include "src/files/images/reference.hpp"

namespace hansa::images {
namespace {

using nlohmann::json;

json parse_document(std::string_view text) {
  return text.size() <= document_bytes_max ? json::parse(text, nullptr, false) : json();
}

// Returns JSON null for a missing member. Returns a reference, because copying a deeply nested value recurses.
const json& member(const json& object, const char* name) {
  static const json none;
  const auto found = object.find(name);
  return found == object.end() ? none : *found;
}

std::string text_member(const json& object, const char* name) {
  const auto& value = member(object, name);
  return value.is_string() ? value.get<std::string>() : "";
}

std::string platform_in(const json& object) {
  return staging::shown_path(text_member(object, "os") + "/" + text_member(object, "architecture"), 40);
}

std::optional<Descriptor> descriptor_in(const json& object) {
  constexpr std::uint64_t blob_bytes_max = 1ull << 50;
  const auto& size = member(object, "size");
  if (!size.is_number_unsigned() || !member(object, "urls").empty()) return std::nullopt;
  Descriptor read{.digest = text_member(object, "digest"),
                  .bytes = size.get<std::uint64_t>(),
                  .media_type = text_member(object, "mediaType"),
                  .platform = platform_in(member(object, "platform"))};
  if (!is_digest(read.digest) || read.bytes > blob_bytes_max) return std::nullopt;
  return read;
}

bool read_descriptors(const json& list, std::vector<Descriptor>& into) {
  if (list.size() > layers_max) return false;
  for (const auto& each : list) {
    auto read = descriptor_in(each);
    if (!read) return false;
    into.push_back(std::move(*read));
  }
  return true;
}

json descriptor_json(const Descriptor& blob) {
  return {{"mediaType", blob.media_type}, {"digest", blob.digest}, {"size", blob.bytes}};
}

std::string read_document(const Fd& layout, const std::string& path) {
  const Fd file = staging::open_beneath(layout.get(), path, O_RDONLY | O_NONBLOCK);
  std::string text;
  return file.valid() && staging::read_at(file.get(), 0, document_bytes_max + 1, text) ? text : "";
}

}  // namespace

Error malformed(std::string_view part) {
  return make_error(ErrorKind::refused, {ReasonCode::image_malformed, {{"part", part}}});
}

std::uint64_t ImageManifest::bytes() const {
  auto sum = config.bytes;
  for (const auto& layer : layers) sum += layer.bytes;
  return sum;
}

Result<ImageManifest> parse_manifest(std::string_view text) {
  const auto document = parse_document(text);
  ImageManifest read;
  if (!read_descriptors(member(document, "manifests"), read.manifests)) return malformed("index");
  if (!read.manifests.empty()) return read;
  const auto config = descriptor_in(member(document, "config"));
  if (!config || !read_descriptors(member(document, "layers"), read.layers)) return malformed("manifest");
  read.config = *config;
  return read;
}

Result<ImageConfig> parse_image_config(std::string_view text) {
  const auto document = parse_document(text);
  if (!document.is_object()) return malformed("config");
  ImageConfig read{.platform = platform_in(document)};
  for (const auto& each : member(member(document, "config"), "Env")) {
    if (!each.is_string()) return malformed("config");
    auto variable = each.get<std::string>();
    if (variable.contains('\0')) return malformed("config");
    if (variable.contains('=') && variable[0] != '=') read.environment.push_back(std::move(variable));
  }
  return read;
}

Result<LayoutImage> read_layout(const std::string& folder) {
  const auto layout = staging::open_folder(folder);
  if (!layout) return layout.error();
  const auto index = parse_manifest(read_document(*layout, "index.json"));
  if (!index || index->manifests.size() != 1) return malformed("index");
  auto manifest = parse_manifest(read_document(*layout, index->manifests.front().path()));
  if (!manifest || !manifest->manifests.empty()) return malformed("manifest");
  auto text = read_document(*layout, manifest->config.path());
  auto config = parse_image_config(text);
  if (!config) return config.error();
  return LayoutImage{.manifest = std::move(*manifest), .config = std::move(*config), .config_text = std::move(text)};
}

Status write_layout(const std::string& folder, const ImageManifest& manifest) {
  auto layers = json::array();
  for (const auto& layer : manifest.layers) layers.push_back(descriptor_json(layer));
  const auto text = json{{"schemaVersion", 2}, {"config", descriptor_json(manifest.config)}, {"layers", layers}}.dump();
  const Descriptor blob{digest_of(text), text.size(), "application/vnd.oci.image.manifest.v1+json"};
  auto named = descriptor_json(blob);
  named["annotations"]["org.opencontainers.image.ref.name"] = "image";
  const json index{{"schemaVersion", 2}, {"manifests", json::array({named})}};
  const auto put = [&](const std::string& path, std::string_view bytes) {
    return replace_file(folder + "/" + path, bytes, {});
  };
  if (put(blob.path(), text) && put("index.json", index.dump()) &&
      put("oci-layout", R"({"imageLayoutVersion":"1.0.0"})"))
    return success();
  return staging::file_error(ReasonCode::path_not_written, folder, errno);
}

}  // namespace hansa::images
