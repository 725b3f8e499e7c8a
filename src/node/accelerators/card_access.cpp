#include "src/node/accelerators/card_access.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/node/accelerators/cdi_files.hpp"
#include "src/node/accelerators/tool_output.hpp"

namespace hansa {
namespace {

// Adds the driver's libraries from `ldconfig -p`: "libcuda.so.1 (libc6,x86-64) => /usr/lib/libcuda.so.1". A file's real
// name must end in the driver's version, because the container toolkit and nvidia-settings use the same prefixes.
void add_libraries(const AcceleratorVendor& vendor, CdiEdits& edits) {
  const auto beginnings = entries_of(vendor.driver.libraries);
  if (beginnings.empty()) return;
  const auto version = nvidia_driver_version(this_machine()), folder = driver_folder + std::string("/");
  std::istringstream lines(printed_by({ldconfig_program(), "-p"}, std::chrono::seconds(10)).value_or(""));
  for (std::string line; std::getline(lines, line);) {
    const auto words = entries_of(line);
    const auto is_wanted = [&](const std::string& beginning) { return words[0].starts_with(beginning); };
    if (words.size() < 4 || words[1].find("64") == std::string::npos || std::ranges::none_of(beginnings, is_wanted))
      continue;
    std::error_code error;
    const auto file = std::filesystem::canonical(words.back(), error);
    const std::string name = file.filename();
    if (error || (!name.ends_with(version) && !name.starts_with("libnvidia-nvvm"))) continue;
    edits.add({.binds = {{Bind::read_only, file, folder + name}}, .library_folders = {driver_folder}});
    if (words[0] != name) edits.add({.binds = {{Bind::link, name, folder + words[0]}}});
    if (words[0] == "libcuda.so.1") edits.add({.binds = {{Bind::link, name, folder + "libcuda.so"}}});
  }
}

// Maps a path of Ascend's driver, as images expect it, to the place where this host has installed the driver.
std::string on_host(std::string path) {
  constexpr std::string_view usual = "/usr/local/Ascend";
  if (!path.starts_with(usual)) return path;
  const auto installed = value_after("Driver_Install_Path_Param=", driver_file_text("/etc/ascend_install.info"));
  return installed.empty() ? path : path.replace(0, usual.size(), installed);
}

CdiEdits driver_by_table(const AcceleratorVendor& vendor) {
  CdiEdits edits{.library_folders = entries_of(vendor.driver.library_folders)};
  for (const auto& pattern : entries_of(vendor.driver.paths)) {
    for (const auto& source : paths_matching(on_host(pattern)))
      edits.binds.push_back({Bind::read_only, source, on_host(pattern) == pattern ? source : pattern});
  }
  for (const auto& name : entries_of(vendor.driver.programs)) {
    const auto program = find_program(name, this_machine().search_path);
    if (!program.empty()) edits.binds.push_back({Bind::read_only, program, "/usr/bin/" + name});
  }
  add_libraries(vendor, edits);
  return edits;
}

// An Ascend job joins its devices' group. A device copy owned by the job won't do: the driver remembers the last owner.
CdiEdits devices_by_table(const AcceleratorVendor& vendor, const Card& card) {
  CdiEdits edits;
  for (const auto& paths : {card.devices, paths_matching(vendor.files.shared)}) {
    for (const auto& path : paths) {
      struct stat facts {};
      if (::stat(path.c_str(), &facts) != 0) continue;
      edits.binds.push_back({Bind::writable, path, path});
      if (vendor.interface == CardInterface::ascend && (facts.st_mode & S_IWOTH) == 0)
        edits.add({.groups = {facts.st_gid}});
    }
  }
  return edits;
}

// Whether all files that the CDI entry names still exist. A CDI file goes stale when the driver is upgraded.
bool is_current(const CdiEdits& edits) {
  return std::ranges::all_of(edits.binds, [](const Bind& each) {
    return each.kind == Bind::link || ::access(each.source.c_str(), F_OK) == 0;
  });
}

std::optional<CdiEdits> access_by_cdi(const CdiFiles& files, const Card& card, const Cards& all) {
  auto edits = files.for_card(card, all);
  if (!edits && files.are_sure()) edits = files.for_number(std::to_string(card.number));
  if (!edits) return edits;
  for (const auto& other : all) {
    if (other.id != card.id)
      std::erase_if(edits->binds, [&](const Bind& each) { return std::ranges::count(other.devices, each.source) > 0; });
  }
  return is_current(*edits) ? edits : std::nullopt;
}

}  // namespace

void describe_access(const AcceleratorVendor& vendor, const CdiChoice& choice, const Cards& all, bool with_driver,
                     Cards& wanted) {
  const CdiFiles files(choice);
  std::optional<CdiEdits> driver;
  for (auto& card : wanted) {
    const auto described = access_by_cdi(files, card, all);
    card.access = devices_by_table(vendor, card);
    if (described) card.access.add(*described);
    if (!with_driver || (described && has_driver(vendor, card))) continue;
    if (!driver) driver = driver_by_table(vendor);
    card.access.add(*driver);
  }
}

bool has_driver(const AcceleratorVendor& vendor, const Card& card) {
  return vendor.driver.needed.empty() || std::ranges::any_of(card.access.binds, [&](const Bind& each) {
           return each.kind != Bind::link && each.path.contains(vendor.driver.needed);
         });
}

// On Ubuntu, ldconfig is a shell script, and the program itself is called ldconfig.real.
std::string ldconfig_program() {
  const auto real = find_program("ldconfig.real", "/sbin:/usr/sbin");
  return real.empty() ? find_program("ldconfig", "/sbin:/usr/sbin") : real;
}

}  // namespace hansa
