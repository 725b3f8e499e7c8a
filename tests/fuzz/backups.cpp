// A backup whose bytes are changed or cut, and the catalogue whose files it collects.
#include <filesystem>
#include <fstream>
#include <iterator>

#include "src/site/backup/site_backup.hpp"
#include "src/site/backup/template_files.hpp"
#include "src/site/config/init.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/fuzz/fuzz.hpp"
#include "tests/support/temporary_folder.hpp"

using namespace hansa;

namespace {

std::string sound_backup(const std::string& site) {
  fuzz::promise(init_site({.folder = site, .site = "taihu"}).ok(), "a site can be made");
  const auto journal = SqliteStore::open(site + "/state", StoreId{{1}});
  fuzz::promise(journal && back_up_site(site + "/hansad.toml", site + ".backup", {1}), "it can be backed up");
  std::ifstream file(site + ".backup", std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

// Three bytes name a place, and the fourth is put there.
std::string changed(std::string bytes, const std::uint8_t* data, std::size_t size) {
  for (; size >= 4; data += 4, size -= 4)
    bytes[static_cast<std::size_t>(data[0] << 16 | data[1] << 8 | data[2]) % bytes.size()] = static_cast<char>(data[3]);
  return bytes;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const test::TemporaryFolder folder;
  static const auto sound = sound_backup(folder / "taihu");
  const auto file_with = [](std::string_view bytes) {
    std::ofstream(folder / "input", std::ios::binary) << bytes;
    return (folder / "input").string();
  };
  const auto bytes = changed(sound, data, size);
  fuzz::promise(verify_backup(file_with(bytes)).ok() == (bytes == sound), "only the sound backup passes");
  (void)verify_backup(file_with(bytes.substr(0, bytes.size() / 512 * 512)));  // 0.3.0 wrote no checksum
  (void)verify_backup(file_with(fuzz::text_of(data, size)));
  (void)files_of_templates(folder / "input");
  return 0;
}
