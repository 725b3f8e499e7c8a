// Before a job starts: its folders become its user's, and its output files are opened.
#include <fcntl.h>
#include <ftw.h>
#include <sys/stat.h>

#include <cstring>

#include <map>
#include "src/node/shim/job_launch.hpp"
#include "src/node/shim/root/job_view.hpp"

namespace hansa {
namespace {

Reason not_prepared(ReasonId code) {
  return {code, {{"error", std::strerror(errno)}}};
}

// The arguments of give_away() are globals, because nftw() passes no context to its callback.
uid_t new_owner;
gid_t new_group;
int first_level;
std::map<std::pair<dev_t, ino_t>, nlink_t> names_seen;

// Changes a file's owner. A file with a hard link outside the tree is not the run's alone, and keeps its owner.
int give_away(const char* path, const struct stat* facts, int kind, FTW* place) {
  if (place->level < first_level) return 0;
  if (S_ISREG(facts->st_mode) && facts->st_nlink > 1 && ++names_seen[{facts->st_dev, facts->st_ino}] < facts->st_nlink)
    return 0;
  if (kind != FTW_NS && facts->st_uid == new_owner && facts->st_gid == new_group) return 0;
  return ::lchown(path, new_owner, new_group);
}

// Changes a folder's owner after its content's, so that the user can't swap entries while the walk is inside it.
bool give_away_tree(const std::string& folder, const RunSpec& spec, bool with_top = true) {
  first_level = with_top ? 0 : 1;
  names_seen.clear();
  new_owner = spec.uid;
  new_group = spec.gid;
  return ::nftw(folder.c_str(), give_away, 16, FTW_PHYS | FTW_DEPTH) == 0;
}

Fd open_output(int control_folder, const char* name, const RunSpec& spec) {
  Fd file(::openat(control_folder, name, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.valid() && spec.switch_user && ::fchown(file.get(), spec.uid, spec.gid) != 0) return {};
  return file;
}

}  // namespace

Reason prepare_folder(int control_folder, const RunSpec& spec, JobFiles& files) {
  if (::mkdir(spec.tmp_folder.c_str(), 0700) != 0 && errno != EEXIST) return not_prepared(ReasonCode::tmp_not_created);
  if (!spec.home_folder.empty() && ::mkdir(spec.home_folder.c_str(), 0700) != 0 && errno != EEXIST)
    return not_prepared(ReasonCode::home_not_created);
  if (!make_replacements(spec)) return not_prepared(ReasonCode::tmp_not_created);
  if (spec.switch_user) {
    const bool owns_work = !spec.limits.disk_formatter.empty();  // GuestDisk has given it away
    if ((!owns_work && !give_away_tree(spec.work_folder, spec)) ||
        !give_away_tree(spec.tmp_folder, spec, spec.hidden.empty()))
      return not_prepared(ReasonCode::folder_not_given);
    if (!spec.script.empty() && ::fchownat(control_folder, "script", spec.uid, spec.gid, AT_SYMLINK_NOFOLLOW) != 0)
      return not_prepared(ReasonCode::script_not_given);
  }
  return open_streams(control_folder, spec, files);
}

Reason open_streams(int control_folder, const RunSpec& spec, JobFiles& files) {
  files.null_input = Fd(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  files.output = open_output(control_folder, "stdout", spec);
  if (!spec.join_stderr) files.error = open_output(control_folder, "stderr", spec);
  if (!files.null_input.valid() || !files.output.valid() || files.error.valid() == spec.join_stderr)
    return not_prepared(ReasonCode::streams_not_opened);
  return {};
}

}  // namespace hansa
