#include "src/clients/command/system/node_reading.hpp"

#include <sys/utsname.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/base/os/node_software.hpp"
#include "src/base/text/split.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/system/system_modules.hpp"
#include "src/clients/command/system/system_root.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::vector<std::string> texts_in(const nlohmann::json& object, const char* field) {
  std::vector<std::string> texts;
  for (const auto& each : list_of(object, field)) texts.push_back(each.is_string() ? each.get<std::string>() : "");
  return texts;
}

bool is_executable_file(const std::string& path) {
  using std::filesystem::perms;
  std::error_code error;
  const auto status = std::filesystem::symlink_status(path, error);
  return is_regular_file(status) && (status.permissions() & perms::owner_exec) != perms::none;
}

// The job has the variables that the site gives to every job, so it finds the modules as a user's job does.
class NodeReading {
 public:
  NodeReading(Daemon& daemon, const nlohmann::json& order) : daemon_(daemon) {
    utsname machine{};
    ::uname(&machine);
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    found_ = {.pool = text_of(order, "pool"),
              .read_in = text_of(order, "read_in"),
              .read = {std::chrono::duration_cast<std::chrono::milliseconds>(now).count()},
              .architecture = machine.machine,
              .cpu_level = cpu_level(),
              .kept_paths = texts_in(order, "kept_paths"),
              .kept_modules = texts_in(order, "kept_modules")};
    for (const auto& pattern : found_.kept_paths) {
      if (!filter_.keep_matching(pattern)) kept_in_vain_.push_back(pattern);
    }
  }

  Result<nlohmann::json> run() {
    for (const auto& path : split(from_environment("MODULEPATH"), ':')) {
      if (path.starts_with('/') && path_exists(path)) found_.module_paths.push_back(plain_path(path));
    }
    SystemModules modules(found_.module_paths, found_.kept_modules, filter_);
    const auto apart = folders_apart(modules);
    SystemRoot root(filter_, apart);
    root.add_system();
    add_module_files(modules, root);
    auto volume = send_volume(daemon_, root.source());
    if (!volume) return volume.error();
    volume->mount = "/";
    found_.parts.push_back({*volume});
    for (const auto& folder : apart) send_folder(folder, modules);
    found_.modules = modules.described();
    drop_unused_parts();
    for (const auto& name : root.programs()) found_.programs.insert(shown_as_utf8(name));
    for (const auto& tree : root.trees()) found_.trees.insert(shown_as_utf8(tree));
    for (const auto& each : filter_.left_out()) found_.left_out.insert(shown_as_utf8(each.first));
    return nlohmann::json{{"publication", publication_json(found_)}, {"preview", preview(root, modules)}};
  }

 private:
  static std::set<std::string> folders_apart(const SystemModules& modules) {
    std::set<std::string> folders;
    for (const auto& path : modules.software()) {
      const auto real = real_path(path);
      if (std::error_code error; std::filesystem::is_directory(real, error) && !is_on_every_machine(real))
        folders.insert(real);
    }
    return folders;
  }

  // For a folder that is apart, this adds only the links that lead to it.
  void add_module_files(const SystemModules& modules, SystemRoot& root) {
    if (found_.module_paths.empty()) return;
    const auto named = from_environment("MODULESHOME");
    found_.module_home = named.empty() ? usual_module_home() : plain_path(named);
    if (!found_.module_home.empty()) {
      for (const auto& folder : folders_of_module_command(found_.module_home)) root.add(folder);
    }
    for (const auto& path : modules.paths()) root.add(path);
    for (const auto& path : modules.software()) root.add(path);
  }

  // A module stays if only a group may run one of its programs, since it would not work for that group elsewhere.
  void send_folder(const std::string& folder, SystemModules& modules) {
    bool is_compiled = false;
    std::string closed_program;
    const auto ignores = [&](const std::string& relative, bool) {
      const auto path = folder + "/" + relative;
      const bool passes = filter_.passes(path);
      if (passes && !is_compiled && (is_library_name(path) || is_executable_file(path)))
        is_compiled = read_elf(path).has_value();
      if (!passes && (relative == "bin" || is_executable_file(path))) closed_program = path;
      return !passes;
    };
    auto volume = send_volume(daemon_, {.kind = VolumeKind::environment, .folder = folder, .ignores = ignores});
    if (!volume) return modules.withhold(folder, volume.error().text);
    if (!closed_program.empty()) return modules.withhold(folder, tr("{} is left out", closed_program));
    volume->mount = folder;
    found_.parts.push_back({*volume, is_compiled});
  }

  void drop_unused_parts() {
    std::set<std::string> used{"/"};
    for (const auto& each : found_.modules) used.insert(each.folders.begin(), each.folders.end());
    std::erase_if(found_.parts, [&](const SystemPart& part) { return !used.contains(part.volume.mount); });
  }

  nlohmann::json preview(const SystemRoot& root, const SystemModules& modules) const {
    nlohmann::json shown{
        {"node", machine_name()}, {"architecture", found_.architecture}, {"kept_in_vain", kept_in_vain_}};
    for (const auto* list : {"system", "module_folders", "modules", "staying_modules", "kept", "closed", "secret"})
      shown[list] = nlohmann::json::array();
    for (const auto& [path, bytes] : root.sizes()) shown["system"].push_back({{"path", path}, {"bytes", bytes}});
    for (const auto& [volume, is_compiled] : found_.parts) {
      if (volume.mount != "/") shown["module_folders"].push_back({{"path", volume.mount}, {"bytes", volume.bytes}});
    }
    for (const auto& name : modules.published()) shown["modules"].push_back(name);
    for (const auto& [name, why] : modules.staying())
      shown["staying_modules"].push_back({{"name", name}, {"why", why}});
    for (const auto& [path, why] : filter_.left_out())
      shown[why == FileFilter::Why::kept     ? "kept"
            : why == FileFilter::Why::closed ? "closed"
                                             : "secret"]
          .push_back(path);
    return shown;
  }

  Daemon& daemon_;
  FileFilter filter_;
  Publication found_;
  std::vector<std::string> kept_in_vain_;
};

}  // namespace

Result<nlohmann::json> read_this_node(Daemon& daemon, const nlohmann::json& order) {
  if (::geteuid() == 0) return refusal(tr("the system must not be read as root: let jobs run under another account"));
  return NodeReading(daemon, order).run();
}

}  // namespace hansa::client
