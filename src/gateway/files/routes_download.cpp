// Downloads of a job's results: one plain file, or a tar archive of all. An array's archive has a folder for each task.
#include <algorithm>

#include "messages/transfers.hpp"
#include "src/api/json/json_job.hpp"
#include "src/files/chunk.hpp"
#include "src/files/tar.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t array_archive_entries_max = 100'000;  // all tar headers are held in memory

// Holds one chunk at a time, and reads the next when the client has taken it.
class Download {
 public:
  Download(ApiHandler& handler, Caller caller) : handler_(handler), caller_(std::move(caller)) {}

  void add_text(const std::string& text) {
    pieces_.back().before += text;
    bytes_ += text.size();
  }
  void add_content(const JobName& job, const ManifestEntry& entry) {
    for (const auto& chunk : entry.chunks) {
      pieces_.back().job = job;
      pieces_.back().chunk = chunk;
      pieces_.emplace_back();
    }
    bytes_ += entry.size_bytes;
  }
  void add_to_archive(const JobName& job, const Manifest& manifest, const std::string& folder) {
    for (auto entry : manifest.entries) {
      entry.path.insert(0, folder);
      add_text(staging::tar_header(entry));
      add_content(job, entry);
      add_text(staging::tar_padding(entry.size_bytes));
    }
  }
  std::uint64_t bytes() const { return bytes_; }

  void operator()(const Respond& respond) {
    if (next_ == pieces_.size()) return respond(problem(corrupt(ReasonCode::result_too_short)));
    const auto& piece = pieces_[next_++];
    if (!piece.chunk) return respond({.body = piece.before});
    const auto pass_on = [before = piece.before, chunk = *piece.chunk, respond](const Result<std::string>& frame) {
      const auto content = frame ? staging::reopen_chunk(chunk, *frame) : frame;
      respond(content ? HttpResponse{.body = before + *content} : problem(content.error()));
    };
    handler_.get_output_chunk(caller_, piece.job, *piece.chunk, pass_on);
  }

 private:
  struct Piece {
    std::string before;
    JobName job;
    std::optional<ContentHash> chunk;
  };
  ApiHandler& handler_;
  Caller caller_;
  std::vector<Piece> pieces_ = std::vector<Piece>(1);
  std::size_t next_ = 0;
  std::uint64_t bytes_ = 0;
};

HttpResponse offer_download(Download download, const char* content_type) {
  const auto bytes = download.bytes();
  return {.content_type = content_type,
          .headers = "Content-Disposition: attachment\r\n",
          .further_bytes = bytes,
          .more = std::move(download)};
}

HttpResponse offer_archive(Download download) {
  download.add_text(std::string(2 * staging::tar_block_bytes, '\0'));
  return offer_download(std::move(download), "application/x-tar");
}

HttpResponse offer_results(Download download, const JobName& job, const Manifest& manifest, const std::string& path) {
  if (path.empty()) {
    download.add_to_archive(job, manifest, "");
    return offer_archive(std::move(download));
  }
  const auto is_meant = [&](const auto& entry) { return entry.path == path && entry.kind == EntryKind::file; };
  const auto file = std::find_if(manifest.entries.begin(), manifest.entries.end(), is_meant);
  if (file == manifest.entries.end()) return problem(not_found({ReasonCode::result_not_found, {{"path", path}}}));
  download.add_content(job, *file);
  return offer_download(std::move(download), "application/octet-stream");
}

void download_of_job(ApiHandler& handler, const Caller& caller, const JobName& job, const std::string& path,
                     OutputsWish wish, const Respond& respond) {
  const Download download(handler, caller);
  handler.output_manifest(caller, job, wish, [download, job, path, respond](const Result<JobOutputs>& outputs) {
    respond(outputs ? offer_results(download, job, outputs->manifest, path) : problem(outputs.error()));
  });
}

// Builds the archive of an array's results: lists the tasks page by page, then reads each task's list of results. If no
// task has its results at this site, the request is answered as for a job that is no array.
class ArrayArchive : public std::enable_shared_from_this<ArrayArchive> {
 public:
  ArrayArchive(ApiHandler& handler, const Caller& caller, JobName array, Respond respond)
      : handler_(handler),
        caller_(caller),
        array_(std::move(array)),
        respond_(std::move(respond)),
        download_(handler, caller) {
    caller_.asks_alone = false;
  }

  void list_tasks(std::int32_t after) {
    const ListJobs call{.selector = {.phase = JobPhase::any, .jobs = {{.number = array_.number}}},
                        .after = array_.number,
                        .after_task = after,
                        .counts = false};
    handler_.call(caller_, call, [self = shared_from_this(), most = call.limit](const ApiReply& reply) {
      if (!reply) return self->respond_(problem(reply.error()));
      const auto* list = std::get_if<JobList>(&reply.value());
      if (list != nullptr) self->note_tasks(*list);
      if (list != nullptr && list->jobs.size() == most) return self->list_tasks(list->jobs.back().id.task);
      if (self->tasks_.empty())
        return download_of_job(self->handler_, self->caller_, self->array_, "", OutputsWish::final, self->respond_);
      self->add_task(0);
    });
  }

 private:
  void note_tasks(const JobList& list) {
    for (const auto& job : list.jobs) {
      if (job.outputs_home && job.outcome && job.outcome->outputs != ContentHash{}) tasks_.push_back(job.id.task);
    }
  }

  void add_task(std::size_t index) {
    if (index == tasks_.size()) return respond_(offer_archive(std::move(download_)));
    const JobName task{.site = array_.site, .number = array_.number, .task = tasks_[index]};
    handler_.output_manifest(
        caller_, task, OutputsWish::final, [self = shared_from_this(), task, index](const Result<JobOutputs>& outputs) {
          if (!outputs) return self->respond_(problem(outputs.error()));
          self->entries_ += outputs->manifest.entries.size();
          if (self->entries_ > array_archive_entries_max)
            return self->respond_(
                problem(refusal({ReasonCode::too_many_selected, {{"most", array_archive_entries_max}}})));
          self->download_.add_to_archive(task, outputs->manifest, std::to_string(task.task) + "/");
          self->add_task(index + 1);
        });
  }

  ApiHandler& handler_;
  Caller caller_;
  JobName array_;
  Respond respond_;
  Download download_;
  std::vector<std::int32_t> tasks_;
  std::size_t entries_ = 0;
};

}  // namespace

void download_results(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  const std::string path(request.parameter("path").value_or(""));
  const bool may_be_array = path.empty() && job->site == context.site && job->task == JobId::no_task;
  const auto wish = is_set(request, "latest") ? OutputsWish::latest : OutputsWish::final;
  if (!may_be_array || wish == OutputsWish::latest)
    return download_of_job(context.handler, request.caller, *job, path, wish, respond);
  std::make_shared<ArrayArchive>(context.handler, request.caller, *job, std::move(respond))->list_tasks(JobId::no_task);
}

}  // namespace hansa::gateway
