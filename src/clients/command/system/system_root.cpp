#include "src/clients/command/system/system_root.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/base/text/split.hpp"
#include "src/node/accelerators/cards.hpp"
#include "src/node/run/run_view.hpp"

namespace hansa::client {
namespace {

namespace fs = std::filesystem;

// Patterns below /etc, beside what /usr links to.
constexpr std::string_view published_settings =
    "alternatives ld.so.cache ld.so.conf ld.so.conf.d localtime timezone locale.* default/locale fonts "
    "ca-certificates* ssl/certs ssl/cert.pem ssl/openssl.cnf pki/ca-trust pki/java pki/tls/certs pki/tls/cert.pem "
    "pki/tls/openssl.cnf crypto-policies profile profile.d bash.bashrc bashrc csh.cshrc csh.login zsh inputrc terminfo "
    "environment-modules lmod modulefiles *-release *_version magic mime.types papersize paperspecs protocols services "
    "xml sgml python* perl R java* texmf ghostscript ImageMagick-* matplotlibrc octave.conf gitconfig shells "
    "openmpi* mpich* pmix* ucx povray ncbi .ncbirc openfoam* gnuplot julia paraview gdal* grass* jupyter ipython "
    "csh complete.tcsh zlogin zlogout zprofile zshenv zshrc manpath.config man_db.conf gnutls xattr.conf php php.d "
    "php.ini gemrc vim vimrc virc emacs gdb gdbinit gdbinit.d";

// Patterns of what no link brings along: the machine's own settings, the kernel's files, and people's folders.
constexpr std::string_view never_published =
    "/etc/passwd* /etc/group* /etc/shadow* /etc/gshadow* /etc/sub?id* /etc/host* /etc/resolv* /etc/nsswitch* "
    "/etc/gai.conf /etc/machine-id /etc/environment /etc/?*tab /etc/ld.so.preload /etc/slurm* /etc/munge /etc/hansa "
    "/etc/ssh /etc/ssl/private /etc/pki/tls/private /etc/sssd /etc/krb5* /etc/*ldap* /etc/pam.d /etc/security "
    "/etc/sudo* /etc/network* /etc/NetworkManager /etc/netplan /etc/sysconfig /etc/systemd /etc/apt /etc/yum* /etc/dnf "
    "/var/lib/hansa /usr/lib/firmware /usr/lib/modules /lib/firmware /lib/modules /usr/home /usr/scratch /usr/var "
    "/usr/local/home /usr/local/run /usr/local/var /usr/local/etc/slurm*";

bool is_never_published(const std::string& path) {
  static const auto patterns = split(never_published, ' ');
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0;
  });
}

bool may_be_linked_to(const std::string& path) {
  return std::ranges::any_of(std::array{"/etc/", "/opt/", "/var/cache/", "/var/lib/"},
                             [&](const char* folder) { return path.starts_with(folder); });
}

// "/usr/lib" for "/usr/lib/libm.so", and "/usr/local/cuda" for "/usr/local/cuda/bin/nvcc".
std::string part_of_usr(const std::string& file) {
  const std::string_view top = file.starts_with("/usr/local/") ? "/usr/local/" : "/usr/";
  return file.substr(0, file.find('/', top.size()));
}

}  // namespace

// /usr/local may be a link to a shared file system. Debian installs Ruby's gems outside /usr.
void SystemRoot::add_system() {
  for (const auto* path : {"/usr", "/usr/local", "/var/lib/gems"}) add(path);
  for (const std::string path : guest_system_folders) {
    if (path != "/etc" && path != "/sys") add(path);
  }
  for (const auto& pattern : split(published_settings, ' ')) {
    for (const auto& path : paths_matching("/etc/" + pattern)) add(path);
  }
}

bool SystemRoot::passes(const std::string& path) {
  return !apart_.contains(path) && !is_never_published(path) && filter_.passes(path);
}

void SystemRoot::add(const std::string& path, bool is_link_target, int links) {
  constexpr int links_max = 40;
  std::vector<std::string> way;
  for (std::size_t end = 0; end != std::string::npos && links < links_max;) {
    end = path.find('/', end + 1);
    const auto& step = way.emplace_back(path.substr(0, end));
    if (!apart_.contains(step) && !passes(step)) return;
    std::error_code no_link;
    const auto target = fs::read_symlink(step, no_link);
    const bool is_last = end == std::string::npos || apart_.contains(step);
    if (no_link && !is_last) continue;
    if (is_link_target && !may_be_linked_to(step) && !holds(step) && !ways_.contains(step)) return;
    if (no_link && is_link_target && !may_be_linked_to(step)) return;
    ways_.insert(way.begin(), way.end());
    if (no_link) return apart_.contains(step) ? void() : add_tree(step);
    if (!holds(step)) sizes_.emplace(step, 0);
    const auto next = fs::path(step).parent_path() / target;
    return add(plain_path(next.native() + path.substr(step.size())), is_link_target, links + 1);
  }
}

// A program in /opt needs the rest of its installation.
void SystemRoot::follow(const std::string& link) {
  std::error_code error;
  const auto target = plain_path(fs::path(link).parent_path() / fs::read_symlink(link, error));
  if (error || target.size() < 2 || holds(target)) return;
  add(target.starts_with("/opt/") ? installation_of(target) : target, true, 1);
}

void SystemRoot::add_tree(const std::string& path) {
  if (holds(path)) return;
  std::erase_if(trees_, [&](const auto& tree) { return path_is_within(tree, path); });
  std::erase_if(sizes_, [&](const auto& each) { return path_is_within(each.first, path); });
  trees_.insert(path);
  std::error_code error, unused;
  if (path != "/usr") sizes_[path] = fs::is_regular_file(path, unused) ? fs::file_size(path, unused) : 0;
  std::vector<std::string> links;
  for (fs::recursive_directory_iterator entry(path, error), end; !error && entry != end; entry.increment(error)) {
    if (!passes(entry->path())) {
      entry.disable_recursion_pending();
    } else if (entry->is_symlink(unused)) {
      links.push_back(entry->path());
    } else if (entry->is_regular_file(unused)) {
      sizes_[path == "/usr" ? part_of_usr(entry->path()) : path] += entry->file_size(unused);
    }
  }
  for (const auto& link : links) follow(link);
}

// As in a home folder, entries of the folders on the way may vanish while they are read.
staging::VolumeSource SystemRoot::source() {
  const auto ignores = [this](const std::string& relative, bool) {
    const auto path = "/" + relative;
    return !(ways_.contains(path) || holds(path)) || !passes(path);
  };
  return {.kind = VolumeKind::environment, .folder = "/", .ignores = ignores, .is_home = true};
}

std::set<std::string> SystemRoot::programs() {
  std::set<std::string> names;
  for (const auto* folder :
       {"/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/games", "/usr/local/bin", "/usr/local/sbin"}) {
    std::error_code error;
    for (fs::directory_iterator entry(real_path(folder), error), end; !error && entry != end; entry.increment(error)) {
      const auto real = real_path(entry->path());
      if (filter_.passes_whole(entry->path()) && holds(real) && !is_within_any(real, apart_) &&
          filter_.passes_whole(real))
        names.insert(entry->path().filename());
    }
  }
  return names;
}

}  // namespace hansa::client
