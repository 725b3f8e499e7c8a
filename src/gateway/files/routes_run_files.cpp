#include <nlohmann/json.hpp>

#include "messages/gateway.hpp"
#include "messages/run_files.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_run_files.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

HttpResponse not_here() {
  return problem(refusal(ReasonCode::host_files_unavailable));
}

Result<FileSlice> read_slice(std::string_view text) {
  const auto first = text.find(',');
  const auto second = first == std::string_view::npos ? first : text.find(',', first + 1);
  FileSlice slice;
  const bool has_numbers = second != std::string_view::npos && read_whole(text.substr(0, first), slice.offset) &&
                           read_whole(text.substr(first + 1, second - first - 1), slice.size);
  const auto path = has_numbers ? unescape_path(text.substr(second + 1)) : std::nullopt;
  if (!path || path->empty()) return usage_error(ReasonCode::slice_malformed);
  slice.path = *path;
  return slice;
}

Result<std::vector<FileSlice>> read_slices(const HttpRequest& request) {
  std::vector<FileSlice> slices;
  std::uint64_t size = 0;
  for (const auto& [name, value] : request.query) {
    if (name != "slice") continue;
    auto slice = read_slice(value);
    if (!slice) return slice.error();
    size += slice->size;
    slices.push_back(std::move(*slice));
  }
  if (slices.empty()) return usage_error(ReasonCode::slice_needed);
  if (slices.size() > slices_max || size > slice_bytes_max) return usage_error(ReasonCode::slices_too_large);
  return slices;
}

}  // namespace

void list_run_files(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  if (!context.run_files) return respond(not_here());
  const auto after = unescape_path(request.parameter("after").value_or(""));
  if (!after) return respond(problem(usage_error(ReasonCode::cursor_invalid)));
  RunFilesQuery query{.patterns = {}, .results = is_set(request, "results"), .after = *after};
  for (auto& [name, value] : request.query) {
    if (name == "only") query.patterns.push_back(std::move(value));
  }
  context.run_files->list_run_files(
      request.caller, *job, std::move(query), [respond = std::move(respond)](Result<RunFilesAnswer> answer) {
        respond(answer ? HttpResponse{.body = to_text(run_files_json(*answer))} : problem(answer.error()));
      });
}

void read_run_files(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  if (!context.run_files) return respond(not_here());
  auto slices = read_slices(request);
  if (!slices) return respond(problem(slices.error()));
  context.run_files->read_run_files(
      request.caller, *job, std::move(*slices), [respond = std::move(respond)](Result<FileSlices> read) {
        respond(read ? HttpResponse{.content_type = "application/octet-stream", .body = slices_text(*read)}
                     : problem(read.error()));
      });
}

void delete_outputs(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  if (!context.run_files) return respond(not_here());
  context.run_files->delete_results(request.caller, *job, [respond = std::move(respond)](const Status& deleted) {
    respond(deleted ? HttpResponse{.status = 204} : problem(deleted.error()));
  });
}

}  // namespace hansa::gateway
