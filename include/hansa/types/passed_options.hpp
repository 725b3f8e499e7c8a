// The options that a job carries to its host. Any client may have written them.
//
// visit_options() gives each field the name under which it is sent and stored (option_texts.hpp).
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace hansa {

// The options that reach the wrapper, as RunSpec::launch. Their names must differ from those of RunSpec::to_text().
struct LaunchOptions {
  std::optional<std::uint32_t> umask;
  std::optional<std::string> limits;    // the submitter's resource limits (src/base/os/process_limits.hpp)
  std::optional<std::string> setup;     // lines of shell that run before the script
  std::optional<std::uint32_t> idle_s;  // a session stops after this many idle seconds; 0: never
  // Pyxis's --container-* options. Without `writes_image`, the image is writable only at hosts that can overlay it.
  std::optional<std::string> image_workdir;
  bool writes_image = false;
  bool keeps_image = false;
  bool is_root_inside = false;
  bool runs_entrypoint = false;
  bool reach = false;                     // the job needs a host that lets its user open a shell or a port in it
  std::optional<std::string> ports;       // the names of the job's ports: "web,board"
  std::optional<std::uint32_t> disk_mib;  // the disk space that the job needs for the files that it writes

  static void visit_options(auto& self, const auto& visit) {
    visit("umask", self.umask);
    visit("limits", self.limits);
    visit("setup", self.setup);
    visit("idle", self.idle_s);
    visit("container-workdir", self.image_workdir);
    visit("container-writable", self.writes_image);
    visit("container-readonly", self.keeps_image);
    visit("container-remap-root", self.is_root_inside);
    visit("container-entrypoint", self.runs_entrypoint);
    visit("reach", self.reach);
    visit("port", self.ports);
    visit("disk-size", self.disk_mib);
  }
  bool operator==(const LaunchOptions&) const = default;
};

// A signal ahead of the time limit.
struct WarningSignal {
  std::uint32_t number = 0;
  std::uint32_t before_s = 0;
  bool to_script = false;  // signal only the script, not the processes that it started

  bool operator==(const WarningSignal&) const = default;
};

inline constexpr std::array gpu_options{"gpus", "gpus-per-node", "gpus-per-socket", "gpus-per-task"};

struct PassedOptions : LaunchOptions {
  std::optional<std::uint32_t> group;
  std::optional<std::string> propagate;  // the limits that the user named
  std::optional<std::string> account, qos, comment, command, mail_types, mail_user, open_mode;
  std::optional<std::string> chdir;  // a working directory that is not sent with the job
  std::optional<WarningSignal> signal;
  bool hides_home = false;    // hide the home folder from a run in an image at its own site
  bool prefers_root = false;  // the job is root inside its image at hosts where it can then install system packages
  bool overcommit = false;
  bool tasks_implied = false;  // the user gave no number of tasks; clients send "ntasks" anyway
  bool cores_implied = false;  // "cpus-per-task" follows from --cpus-per-gpu and --gpus-per-task
  bool tasks_by_node = false;  // the number of tasks is --ntasks-per-node times the nodes granted from a range
  bool calls_srun = false;     // in a file of the job other than its script
  // The origin sets the next five fields; they are not options of the user.
  std::optional<std::string> sent_from;  // the folder's path at home, at which the run may see its copy
  bool returns_home = false;       // the origin accepts files from the job's temporary home; older ones refuse them
  bool hands_on = false;           // the origin wants all files that a run changed, if the job runs again (S46)
  bool zone_implied = false;       // TZ is the zone of the job's own site, and is only for other hosts
  std::optional<std::string> mpi;  // the plugin with which srun gives MPI ranks at the job's own site
  // Options of sbatch that a host passes on by name, to its Slurm and in variables, and options of other releases.
  std::map<std::string, std::string> words;

  static void visit_options(auto& self, const auto& visit) {
    LaunchOptions::visit_options(self, visit);
    visit("group", self.group);
    visit("propagate", self.propagate);
    visit("account", self.account);
    visit("qos", self.qos);
    visit("comment", self.comment);
    visit("command", self.command);
    visit("mail-type", self.mail_types);
    visit("mail-user", self.mail_user);
    visit("open-mode", self.open_mode);
    visit("chdir", self.chdir);
    visit("signal", self.signal);
    visit("hide-home", self.hides_home);
    visit("prefer-root", self.prefers_root);
    visit("overcommit", self.overcommit);
    visit("ntasks-implied", self.tasks_implied);
    visit("cpus-per-task-implied", self.cores_implied);
    visit("ntasks-by-node", self.tasks_by_node);
    visit("sent-from", self.sent_from);
    visit("return-home", self.returns_home, "1");
    visit("hand-on", self.hands_on, "1");
    visit("calls-srun", self.calls_srun, "1");
    visit("zone-implied", self.zone_implied, "1");
    visit("mpi-default", self.mpi);
  }
  bool operator==(const PassedOptions&) const = default;

  bool appends() const { return open_mode == "append"; }
  bool has(const std::string& name) const { return words.contains(name); }
  std::string text(const std::string& name) const { return has(name) ? words.at(name) : ""; }
  std::uint64_t count(const std::string& name) const;  // the number in "4", "2048M" or "a100:2"; else 0
  std::uint64_t tasks_on(std::uint64_t nodes) const {
    return tasks_by_node ? nodes * count("ntasks-per-node") : count("ntasks");
  }
};

}  // namespace hansa
