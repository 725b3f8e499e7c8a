// Uploads of files as they are, for clients that know nothing of chunks.
#include <nlohmann/json.hpp>

#include "hansa/types/job_rights.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/files/chunk.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

void store_file(ApiHandler& handler, const Caller& caller, std::string_view bytes, const Respond& respond) {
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
    handler.put_chunk(caller, hash, staging::seal_chunk(chunk), [keep, i, hash](const Status& stored) {
      keep(i, stored ? Result<ContentHash>(hash) : stored.error());
    });
  }
}

}  // namespace

void upload_file(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto upload = request.parameter("upload");
  if (!upload) return store_file(context.handler, request.caller, request.body, respond);
  UploadParts::Part part{.person = person_of(request.caller), .upload = std::string(*upload), .bytes = request.body};
  if (!read_number(request, "offset", part.offset)) return respond(bad_parameter("offset", ReasonCode::must_be_bytes));
  if (is_set(request, "more")) {
    const auto kept = context.upload_parts->keep(part);
    return respond(kept ? HttpResponse{.status = 204} : problem(kept.error()));
  }
  const auto whole = context.upload_parts->finish(part);
  if (!whole) return respond(problem(whole.error()));
  store_file(context.handler, request.caller, *whole, respond);
}

}  // namespace hansa::gateway
