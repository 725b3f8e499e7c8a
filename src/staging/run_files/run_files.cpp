#include "src/staging/run_files/run_files.hpp"

#include <algorithm>
#include <utility>

#include "src/bundle/chunk.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/run_files/run_folder.hpp"

namespace hansa::staging {
namespace {

Error host_is_not_connected(const SiteName& host) {
  return unreachable("the files can't be read now: site " + host.value +
                     ", which has them, is not connected; try again when it is back");
}

Error host_gives_no_answer(const SiteName& host) {
  return unreachable("site " + host.value +
                     ", which has the files, does not answer: it is busy, or its version of Hansa is too old to show "
                     "files of its runs; try again, or wait until the job has ended and its results are here");
}

// As if it never was here, for those whom it does not concern.
Error no_such_files(const SiteName& host) {
  return not_found("site " + host.value + " has no files of this run: it deletes them some time after the end");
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
  if (!data.error.empty()) return refusal(std::move(data.error));
  return std::move(data.page);
}

// Nobody relies on more than this: each slice has its bytes.
Result<FileSlices> from_wire(FileData data, std::size_t asked) {
  if (!data.error.empty()) return refusal(std::move(data.error));
  auto bytes = data.zstd.empty() ? Result<std::string>(std::string()) : open_chunk(data.hash, data.zstd);
  if (!bytes.ok()) return bytes.error();
  std::uint64_t size = 0;
  for (const auto& facts : data.facts) size += facts.size;
  if (data.facts.size() != asked || size != bytes->size()) {
    return corrupt("the host sent other parts of the files than it was asked for");
  }
  return FileSlices{.facts = std::move(data.facts), .bytes = std::move(*bytes)};
}

Result<RunSteps> from_wire(StepsData data) {
  if (!data.error.empty()) return refusal(std::move(data.error));
  return std::move(data.steps);
}

Result<RunSteps> carry_out(const StepsGet& get, RunFolders& runs) {
  auto steps = runs.steps_of(get.run);
  if (steps.ok() && !get.with_ended) std::erase_if(*steps, [](const RunStep& step) { return step.end.has_value(); });
  return steps;
}

Result<RunSteps> carry_out(const SignalSend& get, RunFolders& runs) {
  const auto& signal = get.signal;
  if (!signal.is_valid()) return refusal("there is no such signal");
  const auto steps = signal.step ? runs.steps_of(get.run) : RunSteps{};
  if (!steps.ok()) return steps.error();
  const auto is_meant = [&](const RunStep& step) { return step.number == signal.step && !step.end; };
  if (signal.step && std::none_of(steps->begin(), steps->end(), is_meant))
    return refusal("the job has no step " + std::to_string(*signal.step));
  const auto sent = runs.signal(get.run, signal);
  return sent.ok() ? Result<RunSteps>(RunSteps{}) : sent.error();
}

}  // namespace

RunFiles::RunFiles(const RunFilesOptions& options, StagingDirectory& directory, RunFolders& folders, BulkSender& sender)
    : options_(options),
      directory_(directory),
      folders_(folders),
      sender_(sender),
      workers_(std::max(1, options.workers)),
      loop_([this](Instant now) { return tick(now); }) {}

void RunFiles::stop() {
  loop_.stop();
  workers_.stop();
  step_workers_.stop();
}

// --- For users of this site -----------------------------------------------------------------------------------------

void RunFiles::list(const RunKey& run, const SiteName& host, const std::vector<std::string>& patterns,
                    const std::string& after, PageAnswer answer) {
  if (host == options_.self) {
    if (!directory_.is_origin(host, run)) return answer(no_such_files(host));
    return workers_.submit([this, run, patterns, after, answer = std::move(answer)] {
      answer(list_folder(folders_, run, patterns, after));
    });
  }
  const FolderGet get{.request = 0, .run = run, .patterns = patterns, .after = after};
  loop_.post([this, host, get, answer = std::move(answer)] {
    ask(host, get, options_.list_within, [answer](Result<BulkMessage> reply) {
      if (!reply.ok()) return answer(reply.error());
      auto* data = std::get_if<FolderData>(&*reply);
      answer(data ? from_wire(std::move(*data)) : corrupt("the host answered another request"));
    });
  });
}

void RunFiles::read(const RunKey& run, const SiteName& host, const std::vector<FileSlice>& slices,
                    SlicesAnswer answer) {
  if (host == options_.self) {
    if (!directory_.is_origin(host, run)) return answer(no_such_files(host));
    return workers_.submit(
        [this, run, slices, answer = std::move(answer)] { answer(read_slices(folders_, run, slices)); });
  }
  const FileGet get{.request = 0, .run = run, .slices = slices};
  loop_.post([this, host, get, answer = std::move(answer)] {
    ask(host, get, options_.read_within, [this, answer, asked = get.slices.size()](Result<BulkMessage> reply) {
      if (!reply.ok()) return answer(reply.error());
      // Unpacking 4 MiB is no work for the loop.
      workers_.submit([answer, asked, reply = std::make_shared<Result<BulkMessage>>(std::move(reply))] {
        auto* data = std::get_if<FileData>(&**reply);
        answer(data ? from_wire(std::move(*data), asked) : corrupt("the host answered another request"));
      });
    });
  });
}

void RunFiles::steps(const RunKey& run, const SiteName& host, StepsAnswer answer) {
  ask_about_steps(host, StepsGet{.request = 0, .run = run, .with_ended = true}, std::move(answer));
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
    auto steps = boot_now() <= until ? carry_out(get, folders_) : refusal("the job's host is busy: try again later");
    if (!steps.ok()) return StepsData{.request = get.request, .steps = {}, .error = steps.error().text};
    return StepsData{.request = get.request, .steps = std::move(*steps), .error = {}};
  };
}

template <class Get>
void RunFiles::ask_about_steps(const SiteName& host, const Get& get, StepsAnswer answer) {
  if (host == options_.self)
    return step_workers_.submit([work = work_for(get), answer = std::move(answer)] { answer(from_wire(work())); });
  loop_.post([this, host, get, answer = std::move(answer)] {
    ask(host, get, options_.list_within, [host, answer](Result<BulkMessage> reply) {
      auto* data = reply.ok() ? std::get_if<StepsData>(&*reply) : nullptr;
      if (data != nullptr) return answer(from_wire(std::move(*data)));
      answer(refusal("site " + host.value +
                     ", where the job runs, does not answer: it is not connected, busy, or its version of Hansa is too "
                     "old for steps and signals"));
    });
  });
}

template <class Get>
void RunFiles::ask(const SiteName& host, Get get, Duration within, Reply reply) {
  const auto under_way =
      std::count_if(asked_.begin(), asked_.end(), [&](const auto& one) { return one.second.host == host; });
  if (static_cast<std::size_t>(under_way) >= options_.asked_max) {
    return reply(overloaded("too many files are being fetched from site " + host.value + ": try again later"));
  }
  get.request = ++requests_;
  if (!sender_.send(host, get)) return reply(host_is_not_connected(host));
  asked_.emplace(requests_, Asked{host, boot_now() + within, std::move(reply)});
}

void RunFiles::on_data(const SiteName& from, FolderData data) {
  answered(from, std::move(data));
}

void RunFiles::on_data(const SiteName& from, FileData data) {
  answered(from, std::move(data));
}

void RunFiles::on_data(const SiteName& from, StepsData data) {
  answered(from, std::move(data));
}

template <class Data>
void RunFiles::answered(const SiteName& from, Data data) {
  loop_.offer([this, from, data = std::move(data)]() mutable {
    const auto found = asked_.find(data.request);
    if (found == asked_.end() || found->second.host != from) return;
    const auto reply = std::move(found->second.reply);
    asked_.erase(found);
    reply(BulkMessage(std::move(data)));
  });
}

// --- For origins of runs here ---------------------------------------------------------------------------------------

void RunFiles::on_get(const SiteName& from, const FolderGet& get) {
  serve(from, get, workers_,
        [this, get] { return to_wire(get.request, list_folder(folders_, get.run, get.patterns, get.after)); });
}

void RunFiles::on_get(const SiteName& from, const FileGet& get) {
  serve(from, get, workers_, [this, get] { return to_wire(get.request, read_slices(folders_, get.run, get.slices)); });
}

void RunFiles::on_get(const SiteName& from, const StepsGet& get) {
  serve(from, get, step_workers_, work_for(get));
}

void RunFiles::on_get(const SiteName& from, const SignalSend& get) {
  serve(from, get, step_workers_, work_for(get));
}

template <class Get, class Make>
void RunFiles::serve(const SiteName& from, const Get& get, WorkerPool& workers, Make make) {
  loop_.offer([this, &workers, from, run = get.run, request = get.request, make = std::move(make)] {
    if (!directory_.is_origin(from, run)) {
      decltype(make()) refused{};
      refused.request = request;
      refused.error = no_such_files(options_.self).text;
      sender_.send(from, refused);
      return;
    }
    auto& serving = serving_[from];
    if (serving >= options_.serving_max) return;
    ++serving;
    workers.submit([this, from, make] {
      loop_.post([this, data = Unsent{from, make(), boot_now() + options_.read_within}]() mutable {
        if (!try_to_send(data, boot_now())) unsent_.push_back(std::move(data));
      });
    });
  });
}

// True when nothing more is to be done for it.
bool RunFiles::try_to_send(const Unsent& data, Instant now) {
  if (!sender_.send(data.to, data.message) && now < data.until) return false;
  served(data.to);
  return true;
}

void RunFiles::served(const SiteName& origin) {
  const auto serving = serving_.find(origin);
  if (--serving->second == 0) serving_.erase(serving);
}

// --- Both -----------------------------------------------------------------------------------------------------------

void RunFiles::on_link(const SiteName& peer, bool up) {
  if (up) return;
  loop_.post([this, peer] {
    unsent_.remove_if([&](const Unsent& one) {
      if (one.to == peer) served(peer);
      return one.to == peer;
    });
    end_asked([&](const Asked& one) { return one.host == peer; }, host_is_not_connected);
  });
}

void RunFiles::end_asked(const std::function<bool(const Asked&)>& which,
                         const std::function<Error(const SiteName&)>& why) {
  for (auto asked = asked_.begin(); asked != asked_.end();) {
    if (!which(asked->second)) {
      ++asked;
      continue;
    }
    const auto ended = std::move(asked->second);
    asked = asked_.erase(asked);
    ended.reply(why(ended.host));
  }
}

std::optional<Instant> RunFiles::tick(Instant now) {
  unsent_.remove_if([&](const Unsent& one) { return try_to_send(one, now); });
  end_asked([&](const Asked& one) { return one.until <= now; }, host_gives_no_answer);
  std::optional<Instant> next;
  if (!unsent_.empty()) next = now + options_.offer_every;
  for (const auto& [request, asked] : asked_) next = std::min(next.value_or(end_of_time), asked.until);
  return next;
}

}  // namespace hansa::staging
