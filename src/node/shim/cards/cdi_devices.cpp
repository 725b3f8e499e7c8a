#include "src/node/shim/cards/cdi_devices.hpp"

#include <filesystem>
#include <sstream>

#include "src/node/accelerators/cdi_files.hpp"
#include "src/node/shim/image/library_cache.hpp"

namespace hansa {
namespace {

// Recreates in the image the links that the host has to a library, such as libcuda.so.1 for libcuda.so.550.54.
void link_library_names(const Bind& library, std::vector<Bind>& drivers) {
  const std::filesystem::path inside(library.path);
  const std::string name = inside.filename();
  const auto suffix = name.find(".so.");
  if (suffix == std::string::npos || library.kind == Bind::link) return;
  const auto stem = name.substr(0, suffix + 3);
  for (const auto& other :
       {stem, stem + ".0", stem + ".1", stem + ".2", stem + ".4", name.substr(0, name.find('.', suffix + 4))}) {
    std::error_code error;
    const auto on_host = std::filesystem::path(library.source).replace_filename(other);
    if (other != name && std::filesystem::is_symlink(on_host, error) &&
        std::filesystem::equivalent(on_host, library.source, error))
      drivers.push_back({Bind::link, name, inside.parent_path() / other});
  }
}

}  // namespace

void add_to_image(const CdiEdits& edits, RunSpec& spec) {
  std::vector<Bind> binds;
  for (const auto& each : edits.binds) link_library_names(each, binds);
  binds.insert(binds.end(), edits.binds.begin(), edits.binds.end());
  spec.mounts.drivers.insert(spec.mounts.drivers.end(), binds.begin(), binds.end());
  for (const auto& each : edits.environment) {
    if (const auto equals = each.find('='); equals != std::string::npos)
      spec.set_variable(each.substr(0, equals), each.substr(equals + 1));
  }
  make_libraries_known(binds, edits.library_folders, spec);
}

std::string add_cdi_devices(const std::string& numbers, RunSpec& spec) {
  if (spec.cards.cdi.folders.empty()) return {};
  const CdiFiles files(spec.cards.cdi);
  CdiEdits edits;
  std::istringstream list(numbers);
  for (std::string number; std::getline(list, number, ',');) {
    const auto found = files.for_number(number);
    if (!found && !files.broken().empty()) return files.broken();
    if (!found && files.are_sure()) return "no CDI specification has device " + number + ": check backend.cdi_kinds";
    if (found) edits.add(*found);
  }
  add_to_image(edits, spec);
  return {};
}

}  // namespace hansa
