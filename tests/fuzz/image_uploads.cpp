// An archive that a user uploads as an image.
#include "src/files/images/oci.hpp"
#include "src/files/images/uploaded_archive.hpp"
#include "tests/fuzz/fuzz.hpp"
#include "tests/support/temporary_folder.hpp"

using namespace hansa;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const test::TemporaryFolder folder;
  folder.write("upload", std::string(fuzz::text_of(data, size)));
  folder.folder("cache");
  const auto image = images::open_uploaded_archive(folder.path("upload"), "image",
                                                   {.cache = folder.path("cache"), .architectures = {"x86_64"}});
  if (!image) return 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder / "cache/opened"))
    fuzz::promise(!entry.is_symlink() && (entry.is_regular_file() || entry.is_directory()), "skopeo gets plain files");
  (void)images::read_layout(image->path);
  return 0;
}
