// The process that reads or writes submission folders as one user.
#include <grp.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include "protocol/wire/codec.hpp"
#include "src/backends/shared/account.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/files/inputs/ignored_output.hpp"
#include "src/files/inputs/missed_files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/merge/open_files.hpp"
#include "src/files/mounts/mount_files.hpp"
#include "src/files/paths.hpp"
#include "src/files/volumes/known_chunks.hpp"
#include "src/files/volumes/volume_pack.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/site/local_users/folder_access.hpp"
#include "src/site/local_users/helper_process.hpp"
#include "src/site/local_users/write_order.hpp"
#include "src/site/staging/results/folder_records.hpp"

namespace hansa {
namespace {

const Channel to_daemon{.socket = 0};

FieldText ask_daemon(std::string_view name, std::string_view value) {
  FieldText question;
  question.add(name, value);
  auto answer = to_daemon.send(question) ? to_daemon.receive() : std::nullopt;
  if (!answer) ::_exit(1);
  return std::move(*answer);
}

class DaemonStore final : public staging::ChunkSink, public staging::ChunkSource {
 public:
  Status put(const ContentHash&, std::string_view bytes) override {
    FieldText message;
    message.add("chunk", bytes);
    if (!to_daemon.send(message)) ::_exit(1);
    return success();
  }

  Result<std::string> read(const ContentHash& hash) override {
    const auto answer = ask_daemon("hash", to_hex(hash));
    if (!answer.find("error").empty()) return corrupt(std::string(answer.find("error")));
    return std::string(answer.find("chunk"));
  }
};

// Switches to the account, and forbids the user to trace us. We die with the daemon; its successor repeats the work.
bool become(const Account& account) {
  const pid_t daemon = ::getppid();
  const bool has_account =
      ::geteuid() == account.uid || (::setgroups(account.groups.size(), account.groups.data()) == 0 &&
                                     ::setgid(account.gid) == 0 && ::setuid(account.uid) == 0);
  return has_account && ::prctl(PR_SET_DUMPABLE, 0) == 0 && ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
         ::getppid() == daemon;
}

Result<FieldText> read_files(const FieldText& order, const JobHome& layout) {
  const staging::BundleLimits limits{.bytes_max = static_cast<std::uint64_t>(order.number("bytes_max")),
                                     .entries_max = static_cast<std::size_t>(order.number("entries_max"))};
  DaemonStore store;
  const staging::KnownFilesPlace known{layout.users_home + "/.cache", order.number("reads_all") != 0};
  const auto packed = staging::pack_copies(layout, limits, known, store);
  if (!packed) return packed.error();
  FieldText result;
  result.add("files", encode(packed->manifest));
  return result;
}

Result<FieldText> pack_output(const FieldText& order, const std::string& folder, const std::string& users_home) {
  const staging::VolumeLimits limits{static_cast<std::uint64_t>(order.number("bytes_max")),
                                     static_cast<std::uint64_t>(order.number("entries_max"))};
  DaemonStore store;
  const std::string output(order.find("output"));
  const auto hash = staging::pack_job_output(folder, output, limits, store);
  if (!hash) return hash.error();
  if (staging::why_folder_is_not_sent(folder, users_home).empty()) staging::ignore_crowded_output(folder, output);
  FieldText result;
  result.add("volume", to_hex(*hash));
  return result;
}

Result<FieldText> read_mounted_volume(const FieldText& order, const staging::FileRoot& root, const std::string& home) {
  if (auto usable = staging::check_mount_source(root.mount, home); !usable) return usable.error();
  const staging::VolumeLimits limits{static_cast<std::uint64_t>(order.number("bytes_max")),
                                     static_cast<std::uint64_t>(order.number("entries_max"))};
  const auto cache = staging::known_chunks_path(home + "/.cache", root.mount.source);
  auto known = order.number("reads_all") != 0 ? staging::KnownChunks() : staging::load_known_chunks(cache);
  DaemonStore store;
  const auto hash = staging::pack_volume(staging::source_for_volume(root), limits, store, known);
  if (!hash) return hash.error();
  staging::save_known_chunks(cache, known);
  FieldText result;
  result.add("volume", to_hex(*hash));
  return result;
}

Result<FieldText> write_files(const FieldText& order, const JobHome& layout) {
  auto plan = read_write_order(order);
  if (!plan) return plan.error();
  plan->layout = layout;
  if (layout.folder_stays && layout.mounts.empty()) {
    std::erase_if(plan->results.entries, [](const auto& entry) { return !staging::is_reserved(entry.path); });
    plan->results.changes = {};
  }
  plan->keep_note = [](const std::string& note) { return ask_daemon("note", note), success(); };
  plan->list_open_files = [] { return read_open_files(ask_daemon("list_open_files", "1")); };
  ::umask(plan->umask);
  DaemonStore store;
  FieldText result;
  for (const auto& record : staging::pack_written(staging::write_back(*plan, store))) result.add("written", record);
  return result;
}

Result<FieldText> read_or_write(const FieldText& order, const std::string& users_home) {
  auto layout = decode<JobHome>(order.find("layout"));
  if (!layout) return layout.error();
  layout->users_home = users_home;
  const auto why = layout->folder_travels() ? staging::why_folder_is_not_sent(layout->folder, users_home) : "";
  layout->folder_stays = layout->folder_stays || !why.empty();
  if (!order.find("results").empty()) return write_files(order, *layout);
  if (!why.empty()) return refusal(staging::in_quotes(layout->folder) + " " + why);
  for (const auto& root : staging::roots_of(*layout)) {
    if (root.mount.is_volume() && root.mount.path == order.find("mount"))
      return read_mounted_volume(order, root, users_home);
  }
  return read_files(order, *layout);
}

// The job's $HOME may differ from its account's home folder.
Result<FieldText> look_for_misses(const FieldText& order, const std::string& account_home) {
  auto layout = decode<JobHome>(order.find("layout"));
  if (!layout) return layout.error();
  layout->users_home = order.find("users_home").empty() ? account_home : order.find("users_home");
  const auto found = staging::find_missed_files(order.find("misses"), *layout, account_home);
  FieldText result;
  for (const auto& path : found.files) result.add("file", path);
  for (const auto& path : found.settings) result.add("setting", path);
  result.add("broken", found.is_list_broken ? 1 : 0);
  return result;
}

FieldText identify_folder(const std::string& folder) {
  FieldText result;
  result.add("folder_id", lasting_folder_identity(folder));
  return result;
}

FieldText look_at_permissions(const std::string& writer, const std::string& folder) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const auto account = find_account(writer);
  FieldText result;
  result.add("writable", account && may_write_in(*account, folder));
  return result;
}

Result<FieldText> carry_out(const FieldText& order) {
  const std::string name(order.find("account"));
  const std::string folder(order.find("folder"));
  if (const std::string writer(order.find("writer")); !writer.empty()) return look_at_permissions(writer, folder);
  if (order.number("list_open_files") != 0) return open_files_text(staging::list_open_files());
  const auto account = find_account(name);
  if (!account || !become(*account)) return refusal({ReasonCode::helper_not_user, {{"user", name}}});
  if (!order.find("misses").empty()) return look_for_misses(order, account->home);
  if (!folder.empty() && folder_is_gone(folder, order.find("folder_id")))
    return refusal({ReasonCode::folder_gone, {{"path", staging::in_quotes(folder)}}});
  if (order.number("identify") != 0) return identify_folder(folder);
  if (!order.find("output").empty()) return pack_output(order, folder, account->home);
  return read_or_write(order, account->home);
}

}  // namespace

int run_folder_helper() {
  const Channel idle{.socket = to_daemon.socket, .patience = std::chrono::seconds(10)};
  do {
    const auto order = to_daemon.receive();
    if (!order) return 1;
    const auto result = carry_out(*order);
    auto answer = result ? *result : FieldText();
    result ? answer.add("done", "1") : add_reason(answer, "error", reason_of(result.error()));
    if (!to_daemon.send(answer)) return 1;
  } while (idle.wait_for(POLLIN));
  return 0;
}

}  // namespace hansa
