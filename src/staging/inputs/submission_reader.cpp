#include "src/staging/inputs/submission_reader.hpp"

#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/staging/store/sink_and_source.hpp"

namespace hansa::staging {

void SubmissionReader::start(const ReadFolder& command) {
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
  const Operation reading;
  StoreSink sink(context_.chunks, reading);
  auto files = context_.seams.users->read(*command.home, context_.options.input_limits, sink);
  if (!files) return files.error();
  chunks = chunks_of(*files);
  payload->inputs = std::move(*files);
  payload->outputs = {"*", ".*"};
  payload->changes_only = true;
  auto encoded = encode(*payload);
  if (encoded.size() + request_bytes_max > limits::control_frame_bytes_max || !decode<JobPayload>(encoded))
    return refusal(ReasonCode::folder_list_too_long);
  return EncodedPayload(std::move(encoded));
}

}  // namespace hansa::staging
