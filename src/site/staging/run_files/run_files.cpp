#include "src/site/staging/run_files/run_files.hpp"

#include <algorithm>
#include <utility>

#include "hansa/types/old_sentences.hpp"
#include "messages/run_files.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/run_files/run_folder.hpp"

namespace hansa::staging {
namespace {

Error host_is_not_connected(const SiteName& host) {
  return unreachable({ReasonCode::files_host_not_connected, {{"site", host.value}}});
}

Error host_gives_no_answer(const SiteName& host) {
  return unreachable({ReasonCode::files_host_silent, {{"site", host.value}}});
}

// Sites other than the origin get this error too, so that they can't learn whether a run is here.
Error no_such_files(const SiteName& host) {
  return not_found({ReasonCode::run_files_gone, {{"site", host.value}}});
}

FolderData to_wire(std::uint64_t request, const Result<RunFilePage>& page) {
  if (!page.ok()) return {.request = request, .page = {}, .error = page.error().text};
  return {.request = request, .page = *page, .error = {}};
}

FileData to_wire(std::uint64_t request, const Result<FileSlices>& slices) {
  if (!slices.ok()) return {.request = request, .facts = {}, .hash = {}, .zstd = {}, .error = slices.error().text};
  FileData data{.request = request, .facts = slices->facts, .hash = {}, .zstd = {}, .error = {}};
  if (slices->bytes.empty()) return data;
  data.hash = chunk_hash(slices->bytes);
  data.zstd = seal_chunk(slices->bytes);
  return data;
}

Result<RunFilePage> from_wire(FolderData data) {
  if (!data.error.empty()) return refusal(recognised(data.error, run_files_messages));
  return std::move(data.page);
}

// Checks only that the bytes match their hash, and add up to the sizes of the slices that were asked for.
Result<FileSlices> from_wire(FileData data, std::size_t asked) {
  if (!data.error.empty()) return refusal(recognised(data.error, run_files_messages));
  auto bytes = data.zstd.empty() ? Result<std::string>(std::string()) : open_chunk(data.hash, data.zstd);
  if (!bytes.ok()) return bytes.error();
  std::uint64_t size = 0;
  for (const auto& facts : data.facts) size += facts.size;
  if (data.facts.size() != asked || size != bytes->size()) {
    return corrupt(ReasonCode::host_parts_wrong);
  }
  return FileSlices{.facts = std::move(data.facts), .bytes = std::move(*bytes)};
}

Result<RunSteps> from_wire(StepsData data) {
  if (!data.error.empty()) return refusal(recognised(data.error, run_files_messages));
  return std::move(data.steps);
}

Result<RunSteps> carry_out(const StepsGet& get, RunFolders& runs) {
  auto steps = runs.steps_of(get.run);
  if (steps.ok() && !get.with_ended) std::erase_if(*steps, [](const RunStep& step) { return step.end.has_value(); });
  return steps;
}

Result<RunSteps> carry_out(const SignalSend& get, RunFolders& runs) {
  const auto& signal = get.signal;
  if (!signal.is_valid()) return refusal(ReasonCode::signal_unknown);
  const auto steps = signal.step ? runs.steps_of(get.run) : RunSteps{};
  if (!steps.ok()) return steps.error();
  const auto is_meant = [&](const RunStep& step) { return step.number == signal.step && !step.end; };
  if (signal.step && std::none_of(steps->begin(), steps->end(), is_meant))
    return refusal({ReasonCode::step_not_found, {{"step", *signal.step}}});
  const auto sent = runs.signal(get.run, signal);
  return sent.ok() ? Result<RunSteps>(RunSteps{}) : sent.error();
}

}  // namespace

RunFiles::RunFiles(const RunFilesOptions& options, StagingDirectory& directory, RunFolders& folders,
                   PeerRequests& peers, AdapterHost& adapters)
    : options_(options),
      timeout_{options.read_within, refusal(ReasonCode::host_busy)},
      directory_(directory),
      folders_(folders),
      peers_(peers),
      files_(adapters, {.name = "run files", .sharing = rule_of(SharedResource::file_reads)}),
      steps_(adapters, {.name = "steps", .sharing = rule_of(SharedResource::step_requests)}) {}

// --- For users of this site -----------------------------------------------------------------------------------------

void RunFiles::list(const RunKey& run, const SiteName& host, const std::vector<std::string>& patterns,
                    const std::string& after, PageAnswer answer) {
  if (host == options_.self) {
    if (!directory_.is_origin(host, run)) return answer(no_such_files(host));
    const auto work = [this, run, patterns, after] { return list_folder(folders_, run, patterns, after); };
    return files_.ask_for<RunFilePage>(timeout_, work, std::move(answer), directory_.holder_of_run(run));
  }
  const FolderGet get{.request = 0, .run = run, .patterns = patterns, .after = after};
  ask(host, get, options_.list_within, [answer = std::move(answer)](Result<BulkMessage> reply) {
    if (!reply.ok()) return answer(reply.error());
    auto* data = std::get_if<FolderData>(&*reply);
    answer(data ? from_wire(std::move(*data)) : corrupt(ReasonCode::host_answer_wrong));
  });
}

void RunFiles::read(const RunKey& run, const SiteName& host, const std::vector<FileSlice>& slices,
                    SlicesAnswer answer) {
  if (host == options_.self) {
    if (!directory_.is_origin(host, run)) return answer(no_such_files(host));
    const auto work = [this, run, slices] { return read_slices(folders_, run, slices); };
    return files_.ask_for<FileSlices>(timeout_, work, std::move(answer), directory_.holder_of_run(run));
  }
  const FileGet get{.request = 0, .run = run, .slices = slices};
  ask(host, get, options_.read_within,
      [this, run, answer = std::move(answer), asked = get.slices.size()](Result<BulkMessage> reply) {
        if (!reply.ok()) return answer(reply.error());
        // Decompress in the adapter: unpacking 4 MiB on this thread would delay other answers.
        auto unpack = [asked, message = std::move(*reply)]() mutable {
          auto* data = std::get_if<FileData>(&message);
          return data ? from_wire(std::move(*data), asked) : corrupt(ReasonCode::host_answer_wrong);
        };
        files_.ask_for<FileSlices>(timeout_, std::move(unpack), answer, directory_.holder_of_run(run));
      });
}

void RunFiles::steps(const RunKey& run, const SiteName& host, StepsAnswer answer) {
  ask_about_steps(host, StepsGet{.request = 0, .run = run, .with_ended = true}, std::move(answer));
}

// The timeout is short, because `hansa job` shows the use only as an extra and must not hang on a silent host.
void RunFiles::use(const RunKey& run, const SiteName& host, AnswerTo<RunUse> answer) {
  constexpr std::chrono::seconds patience(2);
  if (host == options_.self)
    return files_.ask_for<RunUse>(
        {patience, timeout_.error}, [this, run] { return folders_.use_of(run); }, std::move(answer),
        directory_.holder_of_run(run));
  ask(host, StepsGet{.run = run, .wants_use = true}, patience, [answer = std::move(answer)](Result<BulkMessage> reply) {
    if (!reply.ok()) return answer(reply.error());
    const auto* data = std::get_if<StepsData>(&*reply);
    answer(data != nullptr ? Result<RunUse>(*data->use) : corrupt(ReasonCode::host_answer_wrong));
  });
}

void RunFiles::signal(const RunKey& run, const SiteName& host, const RunSignal& signal,
                      std::function<void(Status)> answer) {
  ask_about_steps(host, SignalSend{.request = 0, .run = run, .signal = signal},
                  [answer = std::move(answer)](const Result<RunSteps>& done) {
                    answer(done.ok() ? success() : Status(done.error()));
                  });
}

template <class Get>
std::function<StepsData()> RunFiles::work_for(const Get& get) {
  return [this, get, until = boot_now() + options_.steps_begin_within] {
    auto steps = boot_now() <= until ? carry_out(get, folders_) : timeout_.error;
    if (!steps.ok()) return StepsData{.request = get.request, .steps = {}, .error = steps.error().text};
    return StepsData{.request = get.request, .steps = std::move(*steps), .error = {}};
  };
}

template <class Get>
void RunFiles::ask_about_steps(const SiteName& host, const Get& get, StepsAnswer answer) {
  if (host == options_.self)
    return steps_.ask_for<RunSteps>(
        timeout_, [work = work_for(get)] { return from_wire(work()); }, std::move(answer),
        directory_.holder_of_run(get.run));
  ask(host, get, options_.list_within, [host, answer = std::move(answer)](Result<BulkMessage> reply) {
    auto* data = reply.ok() ? std::get_if<StepsData>(&*reply) : nullptr;
    if (data != nullptr) return answer(from_wire(std::move(*data)));
    answer(refusal({ReasonCode::steps_host_silent, {{"site", host.value}}}));
  });
}

template <class Get>
void RunFiles::ask(const SiteName& host, Get get, Duration within, AnswerTo<BulkMessage> reply) {
  auto place = asking_.take(directory_.holder_of_run(get.run).at(host));
  if (!place) {
    return reply(overloaded({ReasonCode::too_many_fetches, {{"site", host.value}}}));
  }
  peers_.ask(host, std::move(get),
             {{within, host_gives_no_answer(host)}, host_is_not_connected(host), std::move(place)}, std::move(reply));
}

// --- For origins of runs here ---------------------------------------------------------------------------------------

void RunFiles::on_get(const SiteName& from, const FolderGet& get) {
  serve(from, get, files_,
        [this, get] { return to_wire(get.request, list_folder(folders_, get.run, get.patterns, get.after)); });
}

void RunFiles::on_get(const SiteName& from, const FileGet& get) {
  serve(from, get, files_, [this, get] { return to_wire(get.request, read_slices(folders_, get.run, get.slices)); });
}

void RunFiles::on_get(const SiteName& from, const StepsGet& get) {
  if (!get.wants_use) return serve(from, get, steps_, work_for(get));
  serve(from, get, files_, [this, get] { return StepsData{.request = get.request, .use = folders_.use_of(get.run)}; });
}

void RunFiles::on_get(const SiteName& from, const SignalSend& get) {
  serve(from, get, steps_, work_for(get));
}

template <class Get, class Make>
void RunFiles::serve(const SiteName& from, const Get& get, const Adapter<>& adapter, Make make) {
  const auto holder = directory_.holder_of_run(get.run).at(from);
  auto place = serving_.take(holder);
  if (!place) return;
  // The task keeps `place`, so that it counts against the peer's share while a hanging file system keeps it queued.
  auto work = [this, from, place, run = get.run, make = std::move(make)]() -> Result<BulkMessage> {
    if (!directory_.is_origin(from, run)) return no_such_files(options_.self);
    return BulkMessage(make());
  };
  auto send = [this, from, place, request = get.request](Result<BulkMessage> data) {
    std::invoke_result_t<Make> refused{};
    refused.request = request;
    if (!data.ok()) refused.error = data.error().text;
    peers_.respond(from, data.ok() ? std::move(*data) : BulkMessage(refused), options_.read_within, place);
  };
  adapter.ask_for<BulkMessage>(timeout_, std::move(work), std::move(send), holder);
}

}  // namespace hansa::staging
