#include "src/site/centre/bulk_requests.hpp"

#include <algorithm>

#include "src/node/run/run_call.hpp"

namespace hansa::centre {
namespace {

template <class... Kinds>
bool is_any_of(const BulkMessage& message) {
  return (std::holds_alternative<Kinds>(message) || ...);
}

}  // namespace

RunKey* run_of_request(BulkMessage& message) {
  const auto run_in = [](auto& each) -> RunKey* {
    if constexpr (requires { each.run; }) return &each.run;
    return nullptr;
  };
  return is_any_of<WorkspaceData>(message) ? nullptr : std::visit(run_in, message);
}

std::uint64_t* number_of(BulkMessage& message) {
  const auto number_in = [](auto& each) -> std::uint64_t* {
    if constexpr (requires { each.request; }) return &each.request;
    return nullptr;
  };
  return std::visit(number_in, message);
}

const ContentHash* chunk_asked_by(const BulkMessage& request) {
  if (const auto* get = std::get_if<ChunkGet>(&request)) return &get->hash;
  const auto* get = std::get_if<VolumeGet>(&request);
  return get != nullptr ? &get->hash : nullptr;
}

bool may_go(const BulkMessage& request, bool to_host) {
  if (const auto* get = std::get_if<ChunkGet>(&request)) return to_host == (get->side == BundleSide::outputs);
  return is_any_of<VolumeGet>(request) || to_host != is_any_of<ApiGet>(request);
}

bool has_effect(const BulkMessage& request) {
  return is_any_of<SignalSend, ApiGet>(request);
}

Duration wait_max_of(const BulkMessage& request) {
  if (is_any_of<SignalSend>(request)) return std::chrono::seconds(1);
  return std::chrono::seconds(is_any_of<ApiGet>(request) ? 5 : 60);
}

Duration patience_with(const BulkMessage& request) {
  if (chunk_asked_by(request) != nullptr) return std::chrono::minutes(10);  // as long as a download on a thin link
  if (is_any_of<ApiGet>(request)) return call_patience;
  const auto* log = std::get_if<LogGet>(&request);
  const auto poll = std::chrono::milliseconds(log != nullptr ? log->wait_ms : 0);
  return std::min<Duration>(poll, call_patience) + std::chrono::minutes(2);
}

bool answers(const BulkMessage& answer, const BulkMessage& request) {
  if (const auto* hash = chunk_asked_by(request)) {
    if (const auto* data = std::get_if<ChunkData>(&answer)) return data->hash == *hash;
    const auto* missing = std::get_if<ChunkMissing>(&answer);
    return missing != nullptr && missing->hash == *hash;
  }
  if (is_any_of<LogGet>(request)) return is_any_of<LogData>(answer);
  if (is_any_of<FolderGet>(request)) return is_any_of<FolderData>(answer);
  if (is_any_of<FileGet>(request)) return is_any_of<FileData>(answer);
  if (is_any_of<ApiGet>(request)) return is_any_of<ApiData>(answer);
  if (is_any_of<WorkspaceGet>(request)) return is_any_of<WorkspaceData>(answer);
  return is_any_of<StepsData>(answer);
}

void hide_names(BulkMessage& answer, const HiddenNames& hidden) {
  const auto hide = [&](std::string& text) { text = hidden.text(text); };
  const auto hide_in = [&]<class Answer>(Answer& each) {
    if constexpr (requires { each.error; }) hide(each.error);
    if constexpr (std::same_as<Answer, ChunkMissing>) each.reason = hidden.stated(each.reason);
    if constexpr (std::same_as<Answer, WorkspaceData>) each.problem = hidden.stated(each.problem);
    if constexpr (std::same_as<Answer, FolderData>) std::ranges::for_each(each.page.problems, hide);
    if constexpr (std::same_as<Answer, FileData>) std::ranges::for_each(each.facts, hide, &SliceFacts::error);
    if constexpr (std::same_as<Answer, StepsData>) std::ranges::for_each(each.steps, hide, &RunStep::nodes);
  };
  std::visit(hide_in, answer);
}

}  // namespace hansa::centre
