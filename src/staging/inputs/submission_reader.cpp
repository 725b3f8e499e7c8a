#include "src/staging/inputs/submission_reader.hpp"

#include "messages/transfers.hpp"
#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/bundle/folder_changes.hpp"
#include "src/staging/clock.hpp"

namespace hansa::staging {
namespace {

// Counts the bytes itself: a file may have grown since the folder was measured.
class FolderSink final : public ChunkSink {
 public:
  FolderSink(const Context& context, const Uploader& uploader) : context_(context), uploader_(uploader) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    const auto most = context_.options.input_limits.bytes_max;
    bytes_ += bytes.size();
    if (bytes_ > most) return refusal({ReasonCode::bundle_too_large, {{"most_bytes", most}}});
    return context_.uploads.put_bytes(uploader_, hash, bytes);
  }

 private:
  const Context& context_;
  const Uploader uploader_;
  std::uint64_t bytes_ = 0;
};

// A check that had to wait is dropped: its job may have run for long by now.
void check_submission_folder(const Context& context, const ReadFolder& command) {
  context.workers.folders_of(command.home->account)
      .submit([&context, job = command.run.job, home = command.home, asked = boot_now()] {
        if (boot_now() - asked > std::chrono::seconds(1) || !context.seams.users->is_gone(*home)) return;
        const FolderRead gone{job, {}, {ReasonCode::folder_gone, {{"path", in_quotes(home->folder)}}}};
        context.workers.post([&context, gone] { context.seams.handler.on_event(gone); });
      });
}

}  // namespace

void SubmissionReader::start(const ReadFolder& command) {
  if (command.only_checks) return check_submission_folder(context_, command);
  const auto answer = [this, job = command.run.job](const Result<EncodedPayload>& payload) {
    context_.workers.post([this, job, payload] {
      context_.seams.handler.on_event(payload ? FolderRead{job, *payload, {}}
                                              : FolderRead{job, {}, reason_of(payload.error())});
    });
  };
  context_.workers.folders_of(command.home->account).submit([this, command, answer] {
    std::vector<ContentHash> chunks;
    const auto payload = read(command, chunks);
    if (!payload) return answer(payload);
    context_.sync.sync({.chunks = std::move(chunks)},
                       [answer, payload](const Status& synced) { answer(synced ? payload : synced.error()); });
  });
}

Result<EncodedPayload> SubmissionReader::read(const ReadFolder& command, std::vector<ContentHash>& chunks) const {
  constexpr std::size_t request_bytes_max = 64u << 10;
  auto payload = decode<JobPayload>(*command.payload);
  if (!payload) return payload.error();
  const auto owner = context_.seams.directory.owner_of(command.run.job);
  if (!owner) return not_found(ReasonCode::job_record_gone);
  FolderSink sink(context_, {.user = *owner, .is_operator = command.home->account == "root"});
  auto files = context_.seams.users->read(*command.home, context_.options.input_limits, sink);
  if (!files) return files.error();
  chunks = chunks_of(*files);
  payload->inputs = std::move(*files);
  payload->outputs = {"*", ".*"};
  payload->changes_only = true;
  payload->passed_through.sent_from = command.home->folder;
  auto encoded = encode(*payload);
  if (encoded.size() + request_bytes_max > limits::control_frame_bytes_max || !decode<JobPayload>(encoded))
    return refusal(ReasonCode::folder_list_too_long);
  return EncodedPayload(std::move(encoded));
}

}  // namespace hansa::staging
