#include "protocol/copies/restored_state.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "hansa/types/hex.hpp"
#include "hansa/types/missing_results.hpp"
#include "hansa/types/reason.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {
namespace {

constexpr std::string_view without_inputs = " without inputs";

template <class Number>
std::string_view read_number(std::string_view text, Number& number) {
  const auto* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, number);
  return {read.ptr, static_cast<std::size_t>(end - read.ptr)};
}

template <class Take>
void for_each_document(const std::map<std::string, std::string>& documents, std::string_view prefix, Take take) {
  for (auto at = documents.lower_bound(std::string(prefix)); at != documents.end(); ++at) {
    if (!at->first.starts_with(prefix)) return;
    take(std::string_view(at->first).substr(prefix.size()), std::string_view(at->second));
  }
}

std::string document_name(const JobId& job) {
  auto name = std::string(documents::restored_jobs) + std::to_string(job.number);
  if (job.task != JobId::no_task) name += "_" + std::to_string(job.task);
  return name;
}

// Returns the time at which a backup was made. For a plain copy of a journal, it returns the latest time found in it.
WallTime time_of_copy(const StoredState& copy) {
  WallTime last;
  if (const auto told = copy.documents.find(documents::copied_at); told != copy.documents.end()) {
    read_number(told->second, last.unix_ms);
  }
  for (const auto& job : copy.jobs) last = std::max(last, last_time_in(job));
  for (const auto& run : copy.runs) last = std::max(last, run.accepted_at);
  for (const auto& other : copy.copies) last = std::max(last, other.as_of);
  return last;
}

void rename_store(JobRecord& record, const StoreId& fresh) {
  record.id.store = fresh;
  const auto names_a_job = [](const Dependency& dependency) { return dependency.kind != DependencyKind::singleton; };
  const auto& dependencies = record.request->dependencies;
  if (std::none_of(dependencies.begin(), dependencies.end(), names_a_job)) return;
  for (auto& dependency : record.request.edit().dependencies) {
    if (names_a_job(dependency)) dependency.job.store = fresh;
  }
}

// Adapts an ended job to the restore. Its host knows it by the former store, so that id is kept to fetch results.
void settle_results(JobRecord& record, Ended& ended, const StoreId& former, JobFiles files) {
  if (!ended.host.empty() && record.former->epoch != record.epoch) {
    record.former.edit().store = former;
    record.former.edit().epoch = record.epoch;
  }
  if (ended.outcome->outputs.is_zero() || !ended.outputs_home || files == JobFiles::kept) return;
  miss_all_results(ended.outcome.edit(), ReasonCode::file_not_in_backup);
  record.reason = ended.outcome->reason;
}

std::uint64_t last_job_in(const StoredState& copy) {
  const auto fact = copy.facts.find("job_number");
  std::uint64_t last = fact == copy.facts.end() ? 0 : fact->second;
  for (const auto& job : copy.jobs) last = std::max(last, job.id.number);
  return last;
}

void take_back(JobRecord& record, WallTime copied) {
  record.reason = {};
  if (auto* checkpoint = record.checkpoint.if_set()) checkpoint->stop_waiting();
  if (auto* earlier = record.earlier.if_set()) {
    if (earlier->awaited()) earlier->missing.add({"*", {ReasonCode::file_was_away, {{"site", earlier->host.value}}}});
    earlier->outputs = {};
    earlier->requeue_wished = false;
  }
  if (auto* former = record.former.if_set()) former->epoch = {};
  record.state = Pending{};
  if (!record.cancel_wished) return;
  drop_waiting_tasks(record);
  record.state = Ended{
      .host = {}, .outcome = Outcome{.state = FinalState::cancelled, .reason = ReasonCode::cancelled, .ended = copied}};
}

}  // namespace

WallTime last_time_in(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  return ended ? std::max(record.submitted, ended->outcome->ended) : record.submitted;
}

void miss_all_results(Outcome& outcome, const Reason& why) {
  outcome.outputs = {};
  outcome.output_bytes = 0;
  MissingResults missing;
  missing.add({.path = "*", .why = why});
  add_missing(outcome, missing);
}

StoredState as_restored(StoredState copy, const StoreId& fresh, JobFiles files) {
  const FormerStore former{.store = copy.store, .copied = time_of_copy(copy)};
  std::map<JobId, RestoredJob> unchecked;  // undecided jobs, if the copy is itself of a restored journal
  for (const auto& job : restored_jobs_in(copy.documents, fresh)) unchecked[job.id] = job;
  std::erase_if(copy.documents, [](const auto& document) {
    return document.first.starts_with(documents::restored_jobs) || document.first == documents::copied_at ||
           document.first == documents::place;
  });
  const auto put = [&copy](PutDocument document) { copy.documents[document.name] = std::move(document.bytes); };
  put(document_of(former));
  copy.documents.try_emplace(documents::last_copied_job, std::to_string(last_job_in(copy)));
  copy.store = fresh;
  copy.fresh = false;
  copy.runs.clear();
  for (auto& record : copy.jobs) {
    rename_store(record, fresh);
    record.duties.clear();
    if (files == JobFiles::lost) record.folder_read = false;
    if (auto* ended = std::get_if<Ended>(&record.state)) {
      settle_results(record, *ended, former.store, files);
      continue;
    }
    const bool placed = !std::holds_alternative<Pending>(record.state);
    const Epoch over{record.epoch.value - (placed && record.epoch.value > 0 ? 1 : 0)};
    take_back(record, former.copied);
    if (std::holds_alternative<Ended>(record.state)) continue;
    const bool lacks_inputs = files == JobFiles::lost && record.request->bundle_bytes > 0 &&
                              (!record.request->home->has_folder() || record.request->home->is_remote);
    auto& job = unchecked.try_emplace(record.id, RestoredJob{.id = record.id, .over = over}).first->second;
    job.lacks_inputs = job.lacks_inputs || lacks_inputs;
    put(document_of(job));
  }
  return copy;
}

PutDocument document_of(const RestoredJob& job) {
  return {.name = document_name(job.id),
          .bytes = std::to_string(job.over.value) + std::string(job.lacks_inputs ? without_inputs : "")};
}

PutDocument no_document_of(const JobId& job) {
  return {.name = document_name(job), .bytes = {}};
}

std::vector<RestoredJob> restored_jobs_in(const std::map<std::string, std::string>& documents, const StoreId& store) {
  std::vector<RestoredJob> jobs;
  for_each_document(documents, documents::restored_jobs, [&](std::string_view name, std::string_view bytes) {
    RestoredJob job{.id = {.store = store}};
    const auto task = read_number(name, job.id.number);
    if (!task.empty()) read_number(task.substr(1), job.id.task);
    job.lacks_inputs = read_number(bytes, job.over.value) == without_inputs;
    jobs.push_back(job);
  });
  return jobs;
}

std::optional<std::uint64_t> last_copied_job_in(const std::map<std::string, std::string>& documents) {
  const auto kept = documents.find(documents::last_copied_job);
  if (kept == documents.end()) return std::nullopt;
  std::uint64_t number = 0;
  read_number(kept->second, number);
  return number;
}

PutDocument document_of(const FormerStore& former) {
  return {.name = documents::named(documents::former_stores, former.store),
          .bytes = std::to_string(former.copied.unix_ms)};
}

std::vector<FormerStore> former_stores_in(const std::map<std::string, std::string>& documents) {
  std::vector<FormerStore> stores;
  for_each_document(documents, documents::former_stores, [&](std::string_view name, std::string_view bytes) {
    FormerStore former;
    read_number(bytes, former.copied.unix_ms);
    if (from_hex(name, former.store.bytes)) stores.push_back(former);
  });
  return stores;
}

}  // namespace hansa
