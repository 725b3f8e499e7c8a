#include "src/node/shim/image/lasting_packages.hpp"

#include <glob.h>
#include <sys/stat.h>

#include <algorithm>

#include "hansa/types/sessions/workspace.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa {
namespace {

constexpr const char* workspace_module =
#include "hansa_workspace.inc"
    ;

// Whether the path lies in the image itself. Mounts, the job's folder and its workspace must not be modified.
bool is_of_image(const char* path) {
  struct stat root {};
  struct stat folder {};
  return ::stat("/", &root) == 0 && ::stat(path, &folder) == 0 && folder.st_dev == root.st_dev;
}

// Python runs the imports in each .pth file when it starts.
void add_module_to_pythons_beside(const std::string& programs) {
  glob_t found{};
  ::glob((programs + "/../lib*/python3*/{site,dist}-packages").c_str(), GLOB_BRACE, nullptr, &found);
  for (std::size_t i = 0; i < found.gl_pathc; ++i) {
    const auto module = std::string(found.gl_pathv[i]) + "/hansa_workspace";
    if (is_of_image(found.gl_pathv[i]) && replace_file(module + ".py", workspace_module, {.mode = 0644}))
      replace_file(module + ".pth", "import hansa_workspace\n", {.mode = 0644});
  }
  ::globfree(&found);
}

}  // namespace

void send_pip_to_workspace(const RunSpec& spec) {
  if (spec.variable(workspace_variable).empty()) return;
  const auto folders = spec.variable("PATH");
  for (std::size_t at = 0; at < folders.size();) {
    const auto end = std::min(folders.find(':', at), folders.size());
    add_module_to_pythons_beside(folders.substr(at, end - at));
    at = end + 1;
  }
}

}  // namespace hansa
