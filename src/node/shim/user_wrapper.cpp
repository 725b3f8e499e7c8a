#include "src/node/shim/user_wrapper.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>

#include "src/base/os/miss_list.hpp"
#include "src/node/accelerators/use_file.hpp"

namespace hansa {
namespace {

constexpr const char* user_claim_file = "user.claim";

// The user can't rename files here, so a file may be half written. Returns nullopt until `last_field` is there.
std::optional<FieldText> read_users_file(int control_folder, const char* name, std::string_view last_field) {
  auto fields = FieldText::parse(read_file_at(control_folder, name, small_file_bytes_max).value_or(""));
  return fields && !fields->find(last_field).empty() ? fields : std::nullopt;
}

// A lower bound for the run time, from the status file's ctime. The job can forge the status, but not that ctime.
std::int64_t least_elapsed_us(int control_folder) {
  constexpr std::int64_t setup_s_max = 30;
  struct stat claim {};
  struct stat status {};
  if (::fstatat(control_folder, "claim", &claim, AT_SYMLINK_NOFOLLOW) != 0 ||
      ::fstatat(control_folder, user_status_file, &status, 0) != 0)
    return 0;
  return std::max<std::int64_t>(0, status.st_ctime - claim.st_mtime - setup_s_max) * 1'000'000;
}

}  // namespace

bool share_control_folder(int control_folder, RunSpec spec) {
  const auto give = [&](const char* name) {
    return ::fchownat(control_folder, name, spec.uid, spec.gid, AT_SYMLINK_NOFOLLOW) == 0;
  };
  const auto make = [&](const char* name, std::string_view bytes) {
    const Fd file(::openat(control_folder, name, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
    return file.valid() && write_all(file.get(), bytes) && give(name);
  };
  spec.switch_user = false;
  // Writing a space reserves each file's disk block while there is room. The spec comes last: it says that all exist.
  return ::fchmod(control_folder, 0755) == 0 && make(user_claim_file, " ") && make(user_status_file, " ") &&
         write_file_at(control_folder, "pulse", " ", 0600) && give("pulse") && make("batch", "") &&
         make(use_file, " ") && (!spec.misses.are_listed || make(miss_list_file, "")) &&
         write_file_at(control_folder, user_spec_file, spec.to_text(), 0600) && give(user_spec_file);
}

bool grant_claim(int control_folder) {
  const auto asked = read_users_file(control_folder, user_claim_file, "boot");
  if (!asked) return false;
  const Claim claim{.wrapper = {.pid = static_cast<pid_t>(asked->number("pid")),
                                .start_ticks = static_cast<std::uint64_t>(asked->number("ticks")),
                                .boot = std::string(asked->find("boot").substr(0, 36))},
                    .made_at_ms = wall_ms()};
  return make_claim(control_folder, claim) == ClaimAttempt::won;
}

bool accept_status(int control_folder) {
  const auto fields = read_users_file(control_folder, user_status_file, "unsettled");
  auto status = fields ? RunStatus::from_text(fields->text()) : std::nullopt;
  if (!status) return false;
  // The job may forge these fields. Only Slurm can confirm a suspension, and only the daemon a preemption notice.
  status->suspended_us = std::clamp<std::int64_t>(status->suspended_us, 0, INT64_MAX / 2);
  status->unsettled = status->unsettled || status->suspended_us > 0;
  status->noticed_ms = 0;
  status->elapsed_us = std::max(status->elapsed_us, least_elapsed_us(control_folder) - status->suspended_us);
  return write_file_at(control_folder, "status", status->to_text(), 0600);
}

ClaimAttempt ask_for_claim(int control_folder, const Claim& claim, const std::function<bool()>& is_ready) {
  FieldText asked;
  asked.add("pid", claim.wrapper.pid);
  asked.add("ticks", static_cast<std::int64_t>(claim.wrapper.start_ticks));
  asked.add("boot", claim.wrapper.boot);
  bool has_asked = false;
  sigset_t ending;
  ::sigemptyset(&ending);
  ::sigaddset(&ending, SIGTERM);
  for (timespec pause{}; ::sigtimedwait(&ending, nullptr, &pause) < 0;
       pause.tv_nsec = std::min(pause.tv_nsec + 5'000'000, 500'000'000L)) {
    if (!has_asked && is_ready()) {
      if (!write_file_at(control_folder, user_claim_file, asked.text(), 0600)) return ClaimAttempt::failed;
      has_asked = true;
    }
    // Opening the folder again makes NFS drop its cached answer that the claim does not exist.
    const Fd folder(::openat(control_folder, ".", O_RDONLY | O_CLOEXEC));
    if (const auto made = read_claim(folder.get()))
      return made->wrapper == claim.wrapper ? ClaimAttempt::won : ClaimAttempt::taken;
  }
  write_file_at(control_folder, user_claim_file, " ", 0600);
  return ClaimAttempt::failed;
}

}  // namespace hansa
