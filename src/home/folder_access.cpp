#include "src/home/folder_access.hpp"

#include "protocol/wire/codec.hpp"
#include "src/backends/shared/run_spec.hpp"
#include "src/bundle/chunk.hpp"
#include "src/bundle/paths.hpp"

namespace hansa {
namespace {

constexpr auto look_patience = std::chrono::seconds(5);  // a submission waits for it

Error helper_lost(const std::string& account) {
  return make_error(ErrorKind::internal, {ReasonCode::helper_lost, {{"user", account}}});
}

}  // namespace

// Starting one costs more than most orders. It serves for seconds only, since the account's groups may change.
Result<FolderAccess::Helper> FolderAccess::helper_for(const Purpose& purpose) {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  std::erase_if(idle_, [&](const auto& idle) { return now - idle.second.started > std::chrono::seconds(10); });
  if (auto idle = idle_.extract(purpose)) return std::move(idle.mapped());
  auto share = processes_.take({purpose.first, purpose.first == "root"});
  if (!share) return helper_lost(purpose.first);
  return Helper{
      std::make_unique<HelperProcess>("/proc/self/exe", std::vector{std::string(folder_helper_name)}, std::move(share)),
      now};
}

// Gives the order, and serves the helper until it sends its result.
template <class Serve>
Result<FieldText> FolderAccess::ask_helper(const JobHome& home, FieldText order, Serve serve, bool only_looks) {
  const Purpose purpose{home.account, only_looks};
  auto helper = helper_for(purpose);
  if (!helper) return helper.error();
  Channel channel{.socket = helper->process->socket(), .stopping = &stopping_};
  if (only_looks) channel.patience = look_patience;
  order.add("account", home.account);
  order.add("folder", home.folder);
  order.add("folder_stays", home.folder_stays);
  channel.send(order);
  while (auto message = channel.receive()) {
    if (const auto error = reason_in(*message, "error"); !error.empty()) return refusal(error.why());
    if (message->number("done") != 0) {
      const std::lock_guard lock(mutex_);
      idle_.emplace(purpose, std::move(*helper));
      return std::move(*message);
    }
    if (const Status served = serve(*message, channel); !served) return served.error();
  }
  return helper_lost(home.account);
}

Result<bool> FolderAccess::is_writable_by(const std::string& writer, const JobHome& home) {
  FieldText order;
  order.add("writer", writer);
  const auto serve_nothing = [](const FieldText&, const Channel&) { return success(); };
  const auto result = ask_helper(home, order, serve_nothing, /*only_looks=*/true);
  if (result) return result->number("writable") != 0;
  return refusal("the file system of " + staging::in_quotes(home.folder) +
                 " does not answer: try again later, or submit from another folder");
}

bool FolderAccess::is_gone(const JobHome& home) {
  return UserFolders::is_gone(home);
}

Result<Manifest> FolderAccess::read(const JobHome& home, const staging::BundleLimits& limits,
                                    staging::ChunkSink& sink) {
  FieldText order;
  order.add("bytes_max", static_cast<std::int64_t>(limits.bytes_max));
  order.add("entries_max", static_cast<std::int64_t>(limits.entries_max));
  const auto result = ask_helper(home, order, [&](const FieldText& message, const Channel&) {
    return sink.put(staging::chunk_hash(message.find("chunk")), message.find("chunk"));
  });
  if (!result) return result.error();
  return decode_long_manifest(result->find("files"));
}

Result<staging::WrittenBack> FolderAccess::write(const JobHome& home, const staging::WriteBack& plan,
                                                 staging::ChunkSource& source) {
  FieldText order;
  order.add("job", plan.job);
  order.add("sent", encode(plan.sent));
  order.add("results", encode(plan.results));
  order.add("stdout", plan.stdout_file);
  order.add("stderr", plan.stderr_file);
  order.add("replace_before_ns", plan.streams_replace_before_ns);
  order.add("strict", is_strict_);
  const auto result = ask_helper(home, order, [&](const FieldText& message, const Channel& channel) {
    const auto hash = parse_hash(message.find("hash"));
    const auto bytes = hash ? source.read(*hash) : hash.error();
    FieldText answer;
    answer.add(bytes ? "chunk" : "error", bytes ? *bytes : bytes.error().text);
    channel.send(answer);
    return success();
  });
  if (!result) return result.error();
  staging::WrittenBack written;
  for (const auto& conflict : result->all("conflict")) written.conflicts.push_back(unpack_reason(conflict));
  const auto paths = result->all("path");
  const auto reasons = result->all("why");
  for (std::size_t i = 0; i < std::min(paths.size(), reasons.size()); ++i)
    written.missing.add({paths[i], unpack_reason(reasons[i])});
  written.missing.count = static_cast<std::uint64_t>(result->number("missing"));
  return written;
}

}  // namespace hansa
