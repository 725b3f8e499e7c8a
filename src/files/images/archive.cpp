#include "src/files/images/archive.hpp"

#include "src/files/files.hpp"
#include "src/files/images/file_tree.hpp"
#include "src/files/images/tool.hpp"
#include "src/files/paths.hpp"

namespace hansa::images {
namespace {

bool tool_succeeds(std::vector<std::string> words) {
  const auto ran = run_tool({.words = std::move(words), .environment = {"PATH=/usr/bin:/bin"}});
  return ran && ran->succeeded;
}

// seal_tree() removes any named pipes of the archive, because skopeo would block when it opens one.
bool extract_archive(const std::string& file, const std::string& folder) {
  return staging::make_folder(folder) && tool_succeeds({"tar", "--no-same-owner", "-xf", file, "-C", folder}) &&
         seal_tree(folder);
}

bool uncompress_archive(const std::string& file, const std::string& plain) {
  return staging::make_folder(staging::parent_of(plain)) &&
         tool_succeeds({"sh", "-c", R"(exec gzip -d <"$0" >"$1")", file, plain});
}

}  // namespace

Reference opened_archive(const Reference& archive, const std::string& work) {
  if (archive.transport == "oci") return archive;
  auto opened = archive;
  opened.path = work + "/" + archive.repository();
  const bool is_oci = archive.transport == "oci-archive";
  if (is_oci) opened.transport = "oci";
  if ((is_oci ? extract_archive : uncompress_archive)(archive.path, opened.path)) return opened;
  remove_tree(opened.path);
  return archive;
}

}  // namespace hansa::images
