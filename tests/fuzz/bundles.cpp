// Bundles: manifests that a peer or a client sent, and the chunks that come with them. What passes the check holds what
// unpacking relies on. The first byte says which.
#include <algorithm>

#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/volumes/volume_link.hpp"
#include "src/files/volumes/volume_list.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

namespace {

void read_manifest(std::string_view bytes, staging::BundleUse use) {
  const auto manifest = decode<Manifest>(bytes);
  if (!manifest || !staging::check_manifest(*manifest, {.bytes_max = 1u << 30, .entries_max = 100}, use)) return;
  for (const auto& entry : manifest->entries) {
    fuzz::promise(!entry.path.empty() && entry.path.front() != '/', "no path is absolute");
    fuzz::promise(("/" + entry.path + "/").find("/../") == std::string::npos, "no path leaves its folder");
    fuzz::promise(entry.path.find('\0') == std::string::npos, "no path ends early");
    if (entry.kind != EntryKind::file) continue;
    fuzz::promise(entry.chunks.size() == staging::chunk_count(entry.size_bytes), "a file has the chunks of its size");
  }
}

void read_volume_list(std::string_view bytes) {
  if (const auto index = staging::decode_index(bytes))
    fuzz::promise(staging::encode_index(*index) == bytes, "an index has one form");
  const auto part = staging::decode_part(bytes);
  if (!part) return;
  std::uint64_t left = 0;
  for (const auto& chunk : part->chunks) left += chunk.bytes;
  for (const auto& entry : part->entries) {
    fuzz::promise(("/" + entry.path + "/").find("/../") == std::string::npos, "no path leaves its volume");
    left -= entry.bytes;
  }
  fuzz::promise(left == 0, "a part's chunks are as long as its files");
}

void read_linked_volume(const std::string& bytes) {
  if (const auto link = staging::decode_link("hansa-link-1\nana " + to_hex(ContentHash{}) + " 1 1 " + bytes))
    fuzz::promise(staging::decode_link(staging::encode_link(*link))->address == link->address,
                  "a link keeps its address");
  for (const auto& line : {bytes, R"({"Size":1,"ModTime":"2026-01-31T12:00:00Z","Path":")" + bytes + "\"}\n"}) {
    (void)staging::ObjectListReader([](const staging::ListedObject& object) {
      fuzz::promise(("/" + object.path + "/").find("/../") == std::string::npos, "no object leaves its volume");
      return success();
    }).add(line);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const auto bytes = fuzz::text_of(data + 1, size - 1);
  read_volume_list(bytes);
  read_linked_volume(std::string(bytes));
  switch (data[0] % 4) {
    case 0:
      read_manifest(bytes, staging::BundleUse::inputs);
      break;
    case 1:
      read_manifest(bytes, staging::BundleUse::outputs);
      break;
    case 2: {
      const auto opened = staging::open_chunk(ContentHash{}, bytes);
      fuzz::promise(!opened.ok(), "no bytes have the hash zero");
      break;
    }
    default: {
      const auto piece = bytes.substr(0, 4096);
      const auto opened = staging::open_chunk(staging::chunk_hash(piece), staging::seal_chunk(piece));
      fuzz::promise(opened.ok() && *opened == piece, "a chunk is opened as it was sealed");
      (void)staging::reopen_chunk(ContentHash{}, bytes);
    }
  }
  return 0;
}
