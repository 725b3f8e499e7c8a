#include "src/site/local_users/folder_access.hpp"

#include "messages/inputs.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/files/chunk.hpp"
#include "src/files/paths.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/site/local_users/write_order.hpp"
#include "src/site/staging/results/folder_records.hpp"

namespace hansa {
namespace {

constexpr auto look_patience = std::chrono::seconds(5);  // short, because a submission waits for the answer

Error helper_lost(const std::string& account) {
  return make_error(ErrorKind::internal, {ReasonCode::helper_lost, {{"user", account}}});
}

Error silent_file_system(const JobHome& home) {
  return refusal({ReasonCode::folder_silent, {{"path", staging::in_quotes(home.folder)}}});
}

Status serve_nothing(const FieldText&, const Channel&) {
  return success();
}

auto store_chunks_in(staging::ChunkSink& sink) {
  return [&sink](const FieldText& message, const Channel&) {
    return sink.put(staging::chunk_hash(message.find("chunk")), message.find("chunk"));
  };
}

// A lost chunk is reported to the helper and costs only its file. A transient error ends the whole attempt.
Result<FieldText> serve_chunk(std::string_view name, staging::ChunkSource& source) {
  const auto hash = parse_hash(name);
  const auto bytes = hash ? source.read(*hash) : hash.error();
  if (!bytes && bytes.error().kind == ErrorKind::internal) return bytes.error();
  FieldText answer;
  answer.add(bytes ? "chunk" : "error", bytes ? *bytes : bytes.error().text);
  return answer;
}

}  // namespace

// Reuses helpers, as starting one is slow. A helper expires after 10 s, because its user's Unix groups may change.
Result<FolderAccess::Helper> FolderAccess::helper_for(const Purpose& purpose) {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  std::erase_if(idle_, [&](const auto& idle) { return now - idle.second.started > std::chrono::seconds(10); });
  if (auto idle = idle_.extract(purpose)) return std::move(idle.mapped());
  auto share = processes_.take(root_as_operator({.party = purpose.first}));
  if (!share) return helper_lost(purpose.first);
  return Helper{std::make_unique<HelperProcess>(own_program("hansad"), std::vector{std::string(folder_helper_name)},
                                                std::move(share)),
                now};
}

// Sends `order` to a helper, and passes the helper's messages to `serve` until its result arrives.
template <class Serve>
Result<FieldText> FolderAccess::ask_helper(const JobHome& home, FieldText order, Serve serve, bool only_looks,
                                           bool is_urgent) {
  const Purpose purpose{home.account, only_looks};
  auto helper = helper_for(purpose);
  if (!helper) return helper.error();
  Channel channel{.socket = helper->process->socket(), .stopping = &stopping_};
  if (is_urgent) channel.patience = look_patience;
  order.add("account", home.account);
  order.add("folder", home.folder);
  order.add("folder_id", home.folder_id);
  order.add(
      "layout",
      encode(JobHome{
          .folder = home.folder, .folder_stays = home.folder_stays, .mounts = home.mounts, .misses = home.misses}));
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
  const auto result = ask_helper(home, order, serve_nothing, /*only_looks=*/true, /*is_urgent=*/true);
  return result ? Result<bool>(result->number("writable") != 0) : silent_file_system(home);
}

Result<std::string> FolderAccess::identify(const JobHome& home) {
  FieldText order;
  order.add("identify", "1");
  const auto result = ask_helper(home, order, serve_nothing, /*only_looks=*/false, /*is_urgent=*/true);
  if (result) return std::string(result->find("folder_id"));
  if (reason_of(result.error()).code == ReasonCode::helper_not_user) return std::string();
  return result.error().kind == ErrorKind::internal ? silent_file_system(home) : result.error();
}

bool FolderAccess::is_gone(const JobHome& home) {
  const auto identity = identify(home);
  return !identity && reason_of(identity.error()).code == ReasonCode::folder_gone;
}

Result<Manifest> FolderAccess::read(const JobHome& home, const staging::BundleLimits& limits, staging::ChunkSink& sink,
                                    bool reads_all) {
  FieldText order;
  order.add("reads_all", reads_all ? 1 : 0);
  order.add("bytes_max", static_cast<std::int64_t>(limits.bytes_max));
  order.add("entries_max", static_cast<std::int64_t>(limits.entries_max));
  const auto result = ask_helper(home, order, store_chunks_in(sink));
  if (!result) return result.error();
  return decode_long_manifest(result->find("files"));
}

Result<ContentHash> FolderAccess::pack(const JobHome& home, const std::string& path,
                                       const staging::VolumeLimits& limits, staging::ChunkSink& sink) {
  FieldText order;
  order.add("output", path);
  order.add("bytes_max", static_cast<std::int64_t>(limits.bytes_max));
  order.add("entries_max", static_cast<std::int64_t>(limits.files_max));
  const auto result = ask_helper(home, order, store_chunks_in(sink));
  return result ? parse_hash(result->find("volume")) : result.error();
}

Result<ContentHash> FolderAccess::read_mount(const JobHome& home, const std::string& path,
                                             const staging::VolumeReading& reading) {
  FieldText order;
  order.add("mount", path);
  order.add("bytes_max", static_cast<std::int64_t>(reading.limits.bytes_max));
  order.add("entries_max", static_cast<std::int64_t>(reading.limits.files_max));
  order.add("reads_all", reading.reads_all);
  const auto result = ask_helper(home, order, store_chunks_in(reading.sink));
  return result ? parse_hash(result->find("volume")) : result.error();
}

Result<staging::FilesAtHome> FolderAccess::find_missed(const JobHome& home, const std::string& records) {
  FieldText order;
  order.add("misses", records);
  order.add("users_home", home.users_home);
  const auto result = ask_helper(home, order, serve_nothing);
  if (!result) return result.error();
  return staging::FilesAtHome{result->all("file"), result->all("setting"), result->number("broken") != 0};
}

Result<staging::WrittenBack> FolderAccess::write(const JobHome& home, const staging::WriteBack& plan,
                                                 staging::ChunkSource& source) {
  auto order = write_order(plan);
  order.add("strict", is_strict_);
  const auto answer_to = [&](const FieldText& message) -> Result<FieldText> {
    if (!message.find("hash").empty()) return serve_chunk(message.find("hash"), source);
    if (!message.find("note").empty()) {
      const auto kept = plan.keep_note(std::string(message.find("note")));
      return kept ? Result<FieldText>(message) : kept.error();
    }
    FieldText listing;  // a second helper lists open files, since the user's helper can't see those of other users
    listing.add("list_open_files", "1");
    return ask_helper(home, listing, serve_nothing, /*only_looks=*/true);
  };
  const auto result = ask_helper(home, order, [&](const FieldText& message, const Channel& channel) -> Status {
    const auto answer = answer_to(message);
    if (!answer) return answer.error();
    return channel.send(*answer), success();
  });
  if (!result) return result.error();
  return staging::unpack_written(result->all("written"));
}

}  // namespace hansa
