#include "src/backends/wrapper/cards/cdi_devices.hpp"

#include <fcntl.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include "src/backends/accelerators/cdi_spec.hpp"

namespace hansa {
namespace {

std::set<std::filesystem::path> paths_in_folder(const std::filesystem::path& folder) {
  std::set<std::filesystem::path> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; entry != end; entry.increment(error))
    paths.insert(entry->path());
  return paths;
}

// A broken file matters only if no other describes the devices.
std::vector<CdiSpec> read_cdi_folders(const std::vector<std::string>& folders, std::string& broken) {
  std::vector<CdiSpec> all;
  for (const auto& folder : folders) {
    for (const auto& path : paths_in_folder(folder)) {
      if (path.extension() != ".json" && path.extension() != ".yaml") continue;
      std::error_code error;
      const auto file = std::filesystem::canonical(path, error);
      auto read = parse_cdi(read_file_at(AT_FDCWD, file.c_str(), cdi_bytes_max + 1).value_or(""));
      if (!read.problem.empty()) broken = path.string() + ": " + read.problem;
      if (read.problem.empty()) all.push_back(std::move(read));
    }
  }
  return all;
}

// Returns whether these surely describe the pool. A machine's only kind may be that of a network card.
bool keep_those_of_pool(const CdiChoice& choice, std::vector<CdiSpec>& all) {
  const auto is_of_pool = [&](const CdiSpec& each) {
    const auto is_in_kind = [&](const std::string& word) { return each.kind.find(word) != std::string::npos; };
    return choice.kind.empty() ? std::any_of(choice.words.begin(), choice.words.end(), is_in_kind)
                               : each.kind == choice.kind;
  };
  const bool is_sure = !choice.kind.empty() || std::any_of(all.begin(), all.end(), is_of_pool);
  if (is_sure || std::any_of(all.begin(), all.end(), [&](const auto& each) { return each.kind != all.front().kind; }))
    std::erase_if(all, [&](const auto& each) { return !is_of_pool(each); });
  return is_sure;
}

// Device 3 is called "3", "gpu3" in the kind "vendor.com/gpu", or is part of "all".
std::vector<const CdiEdits*> edits_for_device(const std::vector<CdiSpec>& all, const std::string& number) {
  for (const auto& name : {number, std::string("all")}) {
    for (auto each = all.rbegin(); each != all.rend(); ++each) {
      for (const auto& full : {name, each->kind.substr(each->kind.find('/') + 1) + name}) {
        if (each->devices.contains(full)) return {&each->common, &each->devices.at(full)};
      }
    }
  }
  return {};
}

// What ldconfig would make: libcuda.so.1 for libcuda.so.550.54, as the host has it.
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

void apply_edits(const CdiEdits& edits, RunSpec& spec) {
  for (const auto& each : edits.binds) link_library_names(each, spec.mounts.drivers);
  spec.mounts.drivers.insert(spec.mounts.drivers.end(), edits.binds.begin(), edits.binds.end());
  for (const auto& each : edits.environment) {
    if (const auto equals = each.find('='); equals != std::string::npos)
      spec.set_variable(each.substr(0, equals), each.substr(equals + 1));
  }
  for (const auto& folder : edits.library_folders) {
    auto list = spec.variable("LD_LIBRARY_PATH");
    if ((":" + list + ":").find(":" + folder + ":") == std::string::npos)
      spec.set_variable("LD_LIBRARY_PATH", list.append(list.empty() ? "" : ":").append(folder));
  }
}

}  // namespace

std::string add_cdi_devices(const std::string& numbers, RunSpec& spec) {
  if (spec.mounts.cdi.folders.empty()) return {};
  std::string broken;
  auto all = read_cdi_folders(spec.mounts.cdi.folders, broken);
  const bool is_sure = keep_those_of_pool(spec.mounts.cdi, all);
  std::set<const CdiEdits*> applied;
  std::istringstream list(numbers);
  for (std::string number; std::getline(list, number, ',');) {
    const auto found = edits_for_device(all, number);
    if (found.empty() && !broken.empty()) return broken;
    if (found.empty() && is_sure) return "no CDI specification has device " + number + ": check backend.cdi_kinds";
    for (const auto* edits : found) {
      if (applied.insert(edits).second) apply_edits(*edits, spec);
    }
  }
  return {};
}

}  // namespace hansa
