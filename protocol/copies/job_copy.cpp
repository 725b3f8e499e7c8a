#include "protocol/copies/job_copy.hpp"

#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

// Tasks of a waiting array that a copy names; there may be tens of thousands.
constexpr std::size_t tasks_copied_max = 1'024;

// The other states name only a host, its store and a bid. The outcome of an end has reasons and the names of files.
JobState bare_state(const JobState& state) {
  if (const auto* ended = std::get_if<Ended>(&state))
    return Ended{.host = ended->host, .outcome = Outcome{.state = ended->outcome->state}};
  auto bare = state;
  if (auto* delegated = std::get_if<Delegated>(&bare)) delegated->started_at = {};
  return bare;
}

}  // namespace

JobRecord copied(const JobRecord& record) {
  auto copy = record;
  copy.idempotency_key = {};
  if (copy.array->tasks.size() > tasks_copied_max) copy.array.edit().tasks.resize(tasks_copied_max);
  return copy;
}

// The readable fields are listed one by one, so that a field which is added to JobRecord is sealed.
JobRecord sealed_copy(const JobRecord& record, const Signatures& crypto) {
  return {.id = record.id,
          .epoch = record.epoch,
          .state = bare_state(record.state),
          .idempotency_key = crypto.seal(encode(copied(record))),
          .former = record.former};
}

std::optional<JobRecord> unsealed(const JobRecord& copy, const Signatures& crypto) {
  const auto bytes = is_sealed(copy) ? crypto.unseal(*copy.idempotency_key) : std::nullopt;
  if (!bytes) return std::nullopt;
  auto record = decode<JobRecord>(*bytes);
  if (!record || record->id != copy.id) return std::nullopt;
  return std::move(*record);
}

}  // namespace hansa
