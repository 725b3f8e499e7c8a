// Uploads of whole folders that go on after an interruption. docs/api/README.md describes their steps.
#include "hansa/volume_handler.hpp"
#include "messages/requests.hpp"
#include "messages/transfers.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/files/volumes/volume_list.hpp"
#include "src/gateway/http/reading_budget.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

struct ListedPiece : FilePiece {
  std::size_t length = 0;
};

constexpr std::uint64_t piece_time_ms_max = INT64_MAX / 1'000'000;

const FormField<ListedPiece> piece_fields[] = {
    {"path", [](const json& v, ListedPiece& p) { return read_text(v, p.path); }},
    {"size", [](const json& v, ListedPiece& p) { return read_count(v, p.size, staging::volume_file_bytes_max); }},
    {"modified_ms", [](const json& v, ListedPiece& p) { return read_count(v, p.modified_ms, piece_time_ms_max); }},
    {"offset", [](const json& v, ListedPiece& p) { return read_count(v, p.offset, staging::volume_file_bytes_max); }},
    {"length", [](const json& v, ListedPiece& p) { return read_count(v, p.length, bulk_body_bytes_max); }},
};

Complaint read_piece(const json& item, std::string_view& rest, FilePiece& into) {
  ListedPiece piece;
  if (auto complaint = read_form(item, piece, piece_fields); !complaint.empty()) return complaint;
  if (piece.offset > piece.size) return in_field("offset", must_be_count(0, piece.size));
  const auto most = std::min<std::uint64_t>(rest.size(), piece.size - piece.offset);
  if (piece.length > most) return in_field("length", must_be_count(0, most));
  piece.bytes = rest.substr(0, piece.length);
  rest.remove_prefix(piece.length);
  into = piece;
  return {};
}

// A line of JSON lists the pieces, and their bytes follow.
Result<std::vector<FilePiece>> read_pieces(std::string_view body, std::size_t memory_bytes) {
  const auto line = body.substr(0, body.find('\n'));
  auto rest = body.substr(std::min(body.size(), line.size() + 1));
  if (auto fits = ReadingBudget(line.size(), memory_bytes).admit_json(line); !fits) return fits.error();
  const auto list = json::parse(line, nullptr, false);
  if (list.is_discarded()) return usage_error(ReasonCode::not_json);
  std::vector<FilePiece> pieces;
  auto complaint = read_list(list, [&](const json& item) { return read_piece(item, rest, pieces.emplace_back()); });
  if (complaint.empty() && !rest.empty()) complaint = ReasonCode::upload_longer_than_pieces;
  if (!complaint.empty()) return usage_error(in_field("body", std::move(complaint)));
  return pieces;
}

UploadName upload_named(const HttpRequest& request, const PathArguments& arguments) {
  return {arguments.front(), std::string(request.parameter("selection").value_or(""))};
}

}  // namespace

void list_uploads(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  auto rows = nlohmann::ordered_json::array();
  for (const auto& [name, bytes] : context.volumes->list_uploads(request.caller))
    rows.push_back({{"name", name}, {"bytes", bytes}});
  respond({.body = to_text({{"uploads", std::move(rows)}})});
}

void put_upload_pieces(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                       Respond respond) {
  const auto pieces = read_pieces(request.body, context.request_memory_bytes);
  if (!pieces) return respond(problem(pieces.error()));
  auto received = nlohmann::ordered_json::array();
  for (const auto& piece : *pieces) {
    const auto bytes = context.volumes->put_piece(request.caller, upload_named(request, arguments), piece);
    if (!bytes) return respond(problem(bytes.error()));
    received.push_back(*bytes);
  }
  respond({.body = to_text({{"received", std::move(received)}})});
}

void finish_upload(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  std::uint64_t files = 0;
  if (!read_number(request, "files", files) || files == 0)
    return respond(bad_parameter("files", ReasonCode::must_be_positive));
  const auto progress = context.volumes->finish_upload(request.caller, upload_named(request, arguments), files);
  if (!progress) return respond(problem(progress.error()));
  respond({.body = to_text({{"state", to_word(progress->state)}, {"stored_bytes", progress->stored_bytes}})});
}

void discard_upload(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto discarded = context.volumes->discard_upload(request.caller, arguments.front());
  respond(discarded ? HttpResponse{.status = 204} : problem(discarded.error()));
}

}  // namespace hansa::gateway
