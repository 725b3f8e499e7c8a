// The process that reads or writes submission folders as one user.
#include <grp.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include "protocol/wire/codec.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/run_spec.hpp"
#include "src/bundle/pack_inputs.hpp"
#include "src/bundle/paths.hpp"
#include "src/bundle/submission_folder.hpp"
#include "src/home/folder_access.hpp"
#include "src/home/helper_process.hpp"

namespace hansa {
namespace {

const Channel to_daemon{.socket = 0};

class DaemonStore final : public staging::ChunkSink, public staging::ChunkSource {
 public:
  Status put(const ContentHash&, std::string_view bytes) override {
    FieldText message;
    message.add("chunk", bytes);
    if (!to_daemon.send(message)) ::_exit(1);
    return success();
  }

  Result<std::string> read(const ContentHash& hash) override {
    FieldText question;
    question.add("hash", to_hex(hash));
    const auto answer = to_daemon.send(question) ? to_daemon.receive() : std::nullopt;
    if (!answer) ::_exit(1);
    if (!answer->find("error").empty()) return corrupt(std::string(answer->find("error")));
    return std::string(answer->find("chunk"));
  }
};

// Its user can't trace it, and it ends with the daemon: the next daemon repeats the work.
bool become(const Account& account) {
  const pid_t daemon = ::getppid();
  const bool has_account =
      ::geteuid() == account.uid || (::setgroups(account.groups.size(), account.groups.data()) == 0 &&
                                     ::setgid(account.gid) == 0 && ::setuid(account.uid) == 0);
  ::umask(002);
  return has_account && ::prctl(PR_SET_DUMPABLE, 0) == 0 && ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
         ::getppid() == daemon;
}

Result<FieldText> read_files(const FieldText& order, const std::string& folder) {
  const auto options =
      staging::travel_options(folder, {.bytes_max = static_cast<std::uint64_t>(order.number("bytes_max")),
                                       .entries_max = static_cast<std::size_t>(order.number("entries_max"))});
  DaemonStore store;
  const auto packed = staging::pack_folder(folder, options, store);
  if (!packed) return packed.error();
  FieldText result;
  result.add("files", encode(packed->manifest));
  return result;
}

Result<FieldText> write_files(const FieldText& order, const std::string& folder, bool streams_only) {
  auto sent = decode_long_manifest(order.find("sent"));
  auto results = decode_long_manifest(order.find("results"));
  if (!sent || !results) return (sent ? results : sent).error();
  if (streams_only)
    std::erase_if(results->entries, [](const auto& entry) { return !staging::is_reserved(entry.path); });
  DaemonStore store;
  const auto written = staging::write_back({.folder = folder,
                                            .job = std::string(order.find("job")),
                                            .sent = std::move(*sent),
                                            .results = std::move(*results),
                                            .stdout_file = std::string(order.find("stdout")),
                                            .stderr_file = std::string(order.find("stderr")),
                                            .streams_replace_before_ns = order.number("replace_before_ns"),
                                            .is_strict = order.number("strict") != 0},
                                           store);
  FieldText result;
  for (const auto& conflict : written.conflicts) result.add("conflict", pack_reason(conflict));
  for (const auto& one : written.missing.named) {
    result.add("path", one.path);
    result.add("why", pack_reason(one.why.why()));
  }
  result.add("missing", static_cast<std::int64_t>(written.missing.count));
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
  const auto account = find_account(name);
  if (!account || !become(*account)) return refusal({ReasonCode::helper_not_user, {{"user", name}}});
  const auto why = staging::why_folder_stays(folder, account->home);
  if (!order.find("results").empty())
    return write_files(order, folder, !why.empty() || order.number("folder_stays") != 0);
  if (!why.empty()) return refusal(staging::in_quotes(folder) + " " + why);
  return read_files(order, folder);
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
