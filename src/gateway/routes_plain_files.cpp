// Files as they are, for clients that know nothing of chunks.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "src/api/json_common.hpp"
#include "src/api/json_job.hpp"
#include "src/bundle/chunk.hpp"
#include "src/bundle/tar.hpp"
#include "src/gateway/routes.hpp"
#include "src/gateway/routes_common.hpp"

namespace hansa::gateway {
namespace {

// Holds one chunk at a time, and reads the next when the client has taken it.
class Download {
 public:
  Download(ApiHandler& handler, Caller caller, JobName job)
      : handler_(handler), caller_(std::move(caller)), job_(std::move(job)) {}

  void add_text(const std::string& text) {
    pieces_.back().before += text;
    bytes_ += text.size();
  }
  void add_content(const ManifestEntry& entry) {
    for (const auto& chunk : entry.chunks) {
      pieces_.back().chunk = chunk;
      pieces_.emplace_back();
    }
    bytes_ += entry.size_bytes;
  }
  void add_archive(const Manifest& manifest) {
    for (const auto& entry : manifest.entries) {
      add_text(staging::tar_header(entry));
      add_content(entry);
      add_text(staging::tar_padding(entry.size_bytes));
    }
    add_text(std::string(2 * staging::tar_block_bytes, '\0'));
  }
  std::uint64_t bytes() const { return bytes_; }

  void operator()(const Respond& respond) {
    if (next_ == pieces_.size()) return respond(problem(corrupt("a result is shorter than its list says")));
    const auto& piece = pieces_[next_++];
    if (!piece.chunk) return respond({.body = piece.before});
    handler_.get_output_chunk(caller_, job_, *piece.chunk, [piece, respond](const Result<std::string>& frame) {
      const auto content = frame ? staging::reopen_chunk(*piece.chunk, *frame) : frame;
      respond(content ? HttpResponse{.body = piece.before + *content} : problem(content.error()));
    });
  }

 private:
  struct Piece {
    std::string before;
    std::optional<ContentHash> chunk;
  };
  ApiHandler& handler_;
  Caller caller_;
  JobName job_;
  std::vector<Piece> pieces_ = std::vector<Piece>(1);
  std::size_t next_ = 0;
  std::uint64_t bytes_ = 0;
};

HttpResponse offer_download(Download download, const Manifest& manifest, const std::string& path) {
  if (path.empty()) {
    download.add_archive(manifest);
  } else {
    const auto is_meant = [&](const auto& entry) { return entry.path == path && entry.kind == EntryKind::file; };
    const auto file = std::find_if(manifest.entries.begin(), manifest.entries.end(), is_meant);
    if (file == manifest.entries.end()) return problem(not_found("the job's results have no file '" + path + "'"));
    download.add_content(*file);
  }
  const auto bytes = download.bytes();
  return {.content_type = path.empty() ? "application/x-tar" : "application/octet-stream",
          .headers = "Content-Disposition: attachment\r\n",
          .further_bytes = bytes,
          .more = std::move(download)};
}

void store_file(ApiHandler& handler, const HttpRequest& request, const Respond& respond) {
  const std::string_view bytes = request.body;
  const auto count = (bytes.size() + chunk_bytes_max - 1) / chunk_bytes_max;
  const auto keep = gather<Result<ContentHash>>(count, [respond, size = bytes.size()](const auto& stored) {
    auto chunks = nlohmann::ordered_json::array();
    for (const auto& [index, hash] : stored) {
      if (!hash) return respond(problem(hash.error()));
      chunks.push_back(to_hex(*hash));
    }
    respond({.status = 201, .body = to_text({{"size_bytes", size}, {"chunks", std::move(chunks)}})});
  });
  for (std::size_t i = 0; i < count; ++i) {
    const auto chunk = bytes.substr(i * chunk_bytes_max, chunk_bytes_max);
    const auto hash = staging::chunk_hash(chunk);
    handler.put_chunk(request.caller, hash, staging::seal_chunk(chunk), [keep, i, hash](const Status& stored) {
      keep(i, stored ? Result<ContentHash>(hash) : stored.error());
    });
  }
}

}  // namespace

void upload_file(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  store_file(context.handler, request, respond);
}

void download_results(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  const Download download(context.handler, request.caller, *job);
  const std::string path(request.parameter("path").value_or(""));
  context.handler.output_manifest(
      request.caller, *job, [download, path, respond = std::move(respond)](const Result<JobOutputs>& outputs) {
        respond(outputs ? offer_download(download, outputs->manifest, path) : problem(outputs.error()));
      });
}

}  // namespace hansa::gateway
