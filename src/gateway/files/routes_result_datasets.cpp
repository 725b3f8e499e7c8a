// Turns a job's results into a data set, by copying their chunks into a volume. Each request copies for a few seconds,
// and the client repeats it until all are there. The copy counts against the upload quota, and survives a restart.
#include <algorithm>
#include <future>
#include <nlohmann/json.hpp>
#include <utility>

#include "hansa/volume_handler.hpp"
#include "messages/datasets.hpp"
#include "messages/limits.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_job.hpp"
#include "src/files/chunk.hpp"
#include "src/files/paths.hpp"
#include "src/files/volumes/volume_list.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

// Sorts the results as a volume needs them: each folder directly before its contents. Empty folders are left out,
// because results also list the folders of unchanged inputs.
std::map<std::string, ManifestEntry> results_by_place(const Manifest& results) {
  const auto place_of = [](std::string path) {
    std::ranges::replace(path, '/', '\0');
    return path;
  };
  std::map<std::string, ManifestEntry> entries;
  for (const auto& entry : results.entries) {
    if (entry.kind == EntryKind::folder || staging::is_reserved(entry.path)) continue;
    entries[place_of(entry.path)] = entry;
    for (auto folder = staging::parent_of(entry.path); !folder.empty(); folder = staging::parent_of(folder))
      entries.try_emplace(place_of(folder), ManifestEntry{.path = folder, .kind = EntryKind::folder});
  }
  return entries;
}

struct ResultsVolume {
  staging::VolumeIndex index;
  std::vector<ContentHash> chunks;           // the last chunk is the index
  std::map<ContentHash, std::string> lists;  // the chunks that hold the volume's parts and index

  explicit ResultsVolume(const Manifest& results) {
    for (const auto& [place, entry] : results_by_place(results)) add(entry);
    end_part();
    add_list(staging::encode_index(index));
  }

 private:
  void add(const ManifestEntry& entry) {
    constexpr std::size_t items_max = 256;  // this many fit into a chunk, even with the longest paths and largest file
    const bool is_executable = entry.kind == EntryKind::file && (entry.mode & 0111) != 0;
    part_.entries.push_back(
        {entry.path, entry.kind, is_executable, entry.size_bytes, entry.modified_ns.value_or(0), entry.target});
    auto left = entry.size_bytes;
    for (const auto& chunk : entry.chunks) {
      part_.chunks.push_back({chunk, static_cast<std::uint32_t>(std::min(left, chunk_bytes_max))});
      left -= part_.chunks.back().bytes;
      chunks.push_back(chunk);
    }
    index.bytes += entry.size_bytes;
    ++index.files;
    if (std::max(part_.entries.size(), part_.chunks.size()) >= items_max) end_part();
  }

  void end_part() {
    if (!part_.entries.empty()) index.parts.push_back(add_list(staging::encode_part(std::exchange(part_, {}))));
  }

  ContentHash add_list(std::string bytes) {
    chunks.push_back(staging::chunk_hash(bytes));
    lists[chunks.back()] = std::move(bytes);
    return chunks.back();
  }

  staging::VolumePart part_;
};

class ResultsCopy {
 public:
  ResultsCopy(const RouteContext& context, const Caller& caller, JobName job)
      : context_(context), caller_(caller), job_(std::move(job)) {}

  // Tries to add the data set's version first, so that a wrong name is refused before anything is copied.
  Result<UploadState> go_on(const std::string& dataset) const {
    const auto outputs = answer_to<JobOutputs>(
        [&](auto tell) { context_.handler.output_manifest(caller_, job_, OutputsWish::final, tell); });
    if (!outputs) return outputs.error();
    const ResultsVolume volume(outputs->manifest);
    if (volume.index.files == 0) return refusal(ReasonCode::dataset_without_results);
    const auto added = context_.volumes->add_dataset(caller_, {.name = dataset, .volume = volume.chunks.back()});
    if (added) return UploadState::stored;
    if (added.error().kind != ErrorKind::not_found) return added.error();
    if (auto copied = copy_some(volume); !copied) return copied.error();
    return UploadState::storing;
  }

 private:
  using Steady = std::chrono::steady_clock;

  template <class Answer, class Ask>
  Result<Answer> answer_to(Ask ask) const {
    const auto told = std::make_shared<std::promise<Result<Answer>>>();
    auto answer = told->get_future();
    ask([told](Result<Answer> given) { told->set_value(std::move(given)); });
    if (answer.wait_for(std::chrono::seconds(10)) == std::future_status::ready) return answer.get();
    return unreachable({ReasonCode::site_not_ready, {{"site", context_.site.value}}});
  }

  Result<std::string> frame_of(const ResultsVolume& volume, const ContentHash& chunk) const {
    if (volume.lists.contains(chunk)) return staging::seal_chunk(volume.lists.at(chunk));
    return answer_to<std::string>([&](auto tell) { context_.handler.get_output_chunk(caller_, job_, chunk, tell); });
  }

  Status copy_some(const ResultsVolume& volume) const {
    const auto quota = context_.volumes->quota(caller_);
    const staging::VolumeLimits limits{quota.bytes_max, quota.files_max};
    if (auto fits = limits.check(volume.index.bytes, volume.index.files); !fits) return fits;
    const auto missing = context_.volumes->missing_chunks(caller_, volume.chunks);
    const auto until = Steady::now() + std::chrono::seconds(3);
    for (const auto& chunk : missing) {
      const auto frame = frame_of(volume, chunk);
      if (!frame) return frame.error();
      if (auto put = context_.volumes->put_chunk(caller_, chunk, *frame); !put || Steady::now() > until) return put;
    }
    const auto whole = context_.volumes->commit(caller_, volume.chunks.back());
    return whole ? success() : Status(whole.error());
  }

  const RouteContext& context_;
  const Caller& caller_;
  const JobName job_;
};

}  // namespace

void add_results_as_dataset(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                            Respond respond) {
  const auto job = read_job_name(std::string(request.parameter("job").value_or("")), context.site);
  const auto state = job ? ResultsCopy(context, request.caller, *job).go_on(arguments.front()) : job.error();
  respond(state ? HttpResponse{.body = to_text({{"state", to_word(*state)}})} : problem(state.error()));
}

}  // namespace hansa::gateway
