#include "src/node/shim/root/new_root.hpp"

#include <fcntl.h>
#include <mntent.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstring>
#include <memory>

#include "hansa/types/mount_path.hpp"
#include "src/base/os/nameless_file.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/base/os/words.hpp"
#include "src/node/run/search_paths.hpp"
#include "src/node/shim/namespaces.hpp"

namespace hansa {
namespace {

// Where the new root is put together: every machine has it, and no source lies in it.
constexpr const char* assembly_folder = "/proc/sys";
constexpr int runtime_patience_ms = 60'000;

// A failed mount of a rebuilt folder's entry is ignored: the entry may be gone, a stale mount, or another user's mount.
bool mount_in_assembly(const Bind& each) {
  char path[PATH_MAX];
  errno = ENAMETOOLONG;
  if (std::snprintf(path, sizeof path, "%s%s", assembly_folder, each.path.c_str()) >= PATH_MAX) return false;
  if (::mount(each.source.c_str(), path, nullptr, MS_BIND | MS_REC, nullptr) != 0)
    return each.source == each.path && each.kind == Bind::writable && each.path != "/" && errno != ENOSPC &&
           errno != ENOMEM;
  return each.kind != Bind::read_only || make_read_only(path, MS_NOSUID | MS_NODEV);
}

// Linux before 5.12 lacks mount_setattr(), so there each mount below the folder is remounted on its own.
bool make_all_read_only(const std::string& folder) {
  mount_attr wanted{.attr_set = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID};
  if (::mount_setattr(AT_FDCWD, folder.c_str(), AT_RECURSIVE, &wanted, sizeof wanted) == 0) return true;
  const std::unique_ptr<FILE, int (*)(FILE*)> table(::setmntent("/proc/self/mounts", "re"), ::endmntent);
  while (const mntent* each = table ? ::getmntent(table.get()) : nullptr) {
    if (!path_is_within(each->mnt_dir, folder) || make_read_only(each->mnt_dir, MS_NOSUID)) continue;
    if (errno != ENOENT && errno != EACCES && errno != EINVAL) return false;  // these mean unreachable anyway
  }
  return table != nullptr;
}

bool mount_whole_in_assembly(const Bind& each) {
  return mount_in_assembly(each) && (each.kind != Bind::read_only || make_all_read_only(assembly_folder + each.path));
}

// Builds the new root in `assembly_folder`, which is unbindable so that recursive mounts of its parents don't copy it.
bool assemble(const std::vector<Bind>& mounts, bool (*mount_one)(const Bind&)) {
  return ::mount("none", assembly_folder, "tmpfs", 0, nullptr) == 0 &&
         ::mount(nullptr, assembly_folder, nullptr, MS_UNBINDABLE, nullptr) == 0 &&
         std::all_of(mounts.begin(), mounts.end(), mount_one) && ::chdir(assembly_folder) == 0;
}

bool leave_mount_namespace() {
  return ::unshare(CLONE_NEWNS) == 0 && ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0;
}

bool cover_root() {
  return ::mount(".", "/", nullptr, MS_MOVE, nullptr) == 0 && ::chroot(".") == 0;
}

bool is_bubblewrap(const std::string& runtime) {
  return runtime.find("bwrap", runtime.rfind('/')) != std::string::npos;
}

// Whether a device is to appear under another path than on the host. Apptainer would omit it with only a warning.
bool renames_device(const Bind& each) {
  return path_is_within(each.source, "/dev") && !path_is_within(each.source, "/dev/shm") && each.source != each.path;
}

std::vector<std::string> bubblewrap_words(const std::vector<Bind>& mounts) {
  std::vector<std::string> words{"--unshare-user", "--die-with-parent", "--chdir", "/"};
  for (const auto& each : mounts)
    words.insert(words.end(), {each.kind == Bind::read_only ? "--ro-bind" : "--dev-bind", each.source, each.path});
  return words;
}

std::string csv_field(const std::string& text) {
  std::string field = "\"";
  for (const char c : text) field.append(c == '"' ? 2 : 1, c);
  return field + '"';
}

// --underlay keeps Apptainer from starting a FUSE program, which would end when Apptainer does, before the job runs.
std::vector<std::string> apptainer_words(const std::vector<Bind>& mounts) {
  std::vector<std::string> words{"--silent", "exec",
                                 "--userns", mounts.front().kind == Bind::writable ? "--writable" : "--underlay",
                                 "--pwd=/",  "--no-mount=home,cwd,tmp,hostfs,bind-paths"};
  for (auto each = mounts.begin() + 1; each != mounts.end(); ++each) {
    if (each->path == "/dev") continue;  // Apptainer mounts /dev itself, and would make this mount nodev
    words.push_back("--mount=type=bind," + csv_field("source=" + each->source) + "," +
                    csv_field("destination=" + each->path) + (each->kind == Bind::read_only ? ",ro" : ""));
  }
  words.push_back(mounts.front().source);
  return words;
}

// Executes the runtime, which runs this static program from a descriptor. So the image need not contain any program.
[[noreturn]] void become_runtime(const std::string& runtime, const std::vector<Bind>& mounts,
                                 const std::string& scratch) {
  const auto slash = runtime.rfind('/');
  auto words = is_bubblewrap(runtime) ? bubblewrap_words(mounts) : apptainer_words(mounts);
  ::closefrom(3);
  words.insert(words.begin(), runtime);
  words.push_back("/proc/self/fd/" + std::to_string(::open("/proc/self/exe", O_PATH)));
  words.emplace_back(hand_out_option);
  const std::vector<std::string> environment{"PATH=" + runtime.substr(0, slash) + ":" + std::string(default_path),
                                             "APPTAINER_CONFIGDIR=" + scratch, "APPTAINER_DISABLE_CACHE=1"};
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::execve(runtime.c_str(), c_strings(words).data(), c_strings(environment).data());
  std::perror(runtime.c_str());
  ::_exit(127);
}

std::string complaint_of(const std::string& runtime, int output) {
  char text[512];
  std::string complaint(text, static_cast<std::size_t>(std::max<ssize_t>(::pread(output, text, sizeof text, 0), 0)));
  while (complaint.ends_with('\n')) complaint.pop_back();
  std::replace_if(
      complaint.begin(), complaint.end(), [](unsigned char c) { return c < ' ' || c > '~'; }, ' ');
  return complaint.empty() ? runtime + " started no container" : complaint;
}

}  // namespace

bool enter_mounts(const std::vector<Bind>& mounts) {
  return leave_mount_namespace() && assemble(mounts, mount_in_assembly) && cover_root();
}

// pivot_root() fails on a node that runs from its initial RAM disk. There the old root is only covered.
bool enter_only_mounts(const std::vector<Bind>& mounts) {
  if (!assemble(mounts, mount_whole_in_assembly)) return false;
  return ::syscall(SYS_pivot_root, ".", ".") == 0 ? ::umount2(".", MNT_DETACH) == 0 : cover_root();
}

bool enter_mounts_alone(const std::vector<Bind>& mounts) {
  return leave_mount_namespace() && enter_only_mounts(mounts);
}

bool can_enter_mounts() {
  const std::vector<Bind> mounts{{Bind::writable, "/", "/"}};
  const auto enter = [&] { return enter_mounts(mounts) ? std::nullopt : std::optional(ReasonCode::isolation_failed); };
  return try_in_namespaces(0, enter).empty();
}

std::string enter_container(const std::string& runtime, const std::vector<Bind>& mounts, const std::string& scratch) {
  if (!is_bubblewrap(runtime) && std::any_of(mounts.begin(), mounts.end(), renames_device))
    return "Apptainer shows a device only at its path on the host: change the CDI specification, or use bubblewrap";
  int ends[2];
  const Fd output = make_nameless_file();
  if (!output.valid() || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return std::strerror(errno);
  const Fd line(ends[0]);
  const pid_t child = ::fork();
  if (child == 0) {
    for (const int stream : {0, 1, 2}) ::dup2(stream == 0 ? ends[1] : output.get(), stream);
    become_runtime(runtime, mounts, scratch);
  }
  ::close(ends[1]);
  if (child < 0) return std::strerror(errno);
  const auto next = [&] {
    pollfd wait{.fd = line.get(), .events = POLLIN};
    return ::poll(&wait, 1, runtime_patience_ms) == 1 ? receive_descriptor(line.get()) : Fd();
  };
  const Fd user = next();
  const Fd files = user.valid() ? next() : Fd();
  const Fd root = files.valid() ? next() : Fd();
  if (!root.valid()) ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  if (!root.valid()) return complaint_of(runtime, output.get());
  return join_namespaces(user, files, root) ? "" : runtime + ": " + std::strerror(errno);
}

bool join_namespaces(const Fd& user, const Fd& files, const Fd& root) {
  return ::setns(user.get(), CLONE_NEWUSER) == 0 && ::setns(files.get(), CLONE_NEWNS) == 0 &&
         ::fchdir(root.get()) == 0 && ::chroot(".") == 0 && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}

int hand_out_namespaces(int socket) {
  for (const char* path : {"/proc/self/ns/user", "/proc/self/ns/mnt", "/"}) {
    if (!send_descriptor(socket, Fd(::open(path, O_RDONLY)).get())) return 1;
  }
  return 0;
}

}  // namespace hansa
