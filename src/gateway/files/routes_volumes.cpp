// The routes of volumes and data sets. All of them block, so route_runner.cpp gives them workers of their own.
#include "hansa/types/platform_user.hpp"
#include "hansa/volume_handler.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

template <class Value>
Complaint read_parsed(const json& value, Result<Value> (*parse)(std::string_view), Value& into) {
  if (!value.is_string()) return ReasonCode::must_be_text;
  const auto parsed = parse(value.get_ref<const std::string&>());
  if (!parsed) return reason_of(parsed.error());
  into = *parsed;
  return {};
}

template <class Value>
Complaint read_parsed_list(const json& value, Result<Value> (*parse)(std::string_view), std::vector<Value>& into) {
  return read_list(value, [&](const json& item) { return read_parsed(item, parse, into.emplace_back()); });
}

const FormField<std::vector<ContentHash>> volume_chunks_fields[] = {
    {"hashes", [](const json& v, std::vector<ContentHash>& all) { return read_parsed_list(v, parse_hash, all); }},
};

const FormField<BucketAccess> link_fields[] = {
    {"endpoint", [](const json& v, BucketAccess& a) { return read_word(v, a.address.endpoint, 255); }},
    {"region", [](const json& v, BucketAccess& a) { return read_word(v, a.address.region, 255); }},
    {"bucket", [](const json& v, BucketAccess& a) { return read_word(v, a.address.bucket, 255); }},
    {"prefix", [](const json& v, BucketAccess& a) { return read_word(v, a.address.prefix, 1'024); }},
    {"access_key_id", [](const json& v, BucketAccess& a) { return read_word(v, a.key.id, 255); }},
    {"secret_access_key", [](const json& v, BucketAccess& a) { return read_word(v, a.key.secret, 255); }},
};

const FormField<NewDataset> new_dataset_fields[] = {
    {"name", [](const json& v, NewDataset& d) { return read_word(v, d.name); }},
    {"volume", [](const json& v, NewDataset& d) { return read_parsed(v, parse_hash, d.volume.emplace()); }},
    {"sites", [](const json& v, NewDataset& d) { return read_parsed_list(v, parse_site_name, d.sites.emplace()); }},
    {"link", [](const json& v, NewDataset& d) { return read_form(v, d.link.emplace(), link_fields); }},
};

const FormField<SiteName> dataset_copy_fields[] = {
    {"site", [](const json& v, SiteName& site) { return read_parsed(v, parse_site_name, site); }},
};

nlohmann::ordered_json dataset_json(const Dataset& dataset, const DatasetVersion& version) {
  auto sites = nlohmann::ordered_json::array();
  for (const auto& site : dataset.sites) sites.push_back(site.value);
  nlohmann::ordered_json out{{"name", dataset.name},      {"version", version.number},        {"owner", dataset.owner},
                             {"sites", std::move(sites)}, {"hash", to_hex(version.hash)},     {"bytes", version.bytes},
                             {"files", version.files},    {"added", time_json(version.added)}};
  if (!version.linked_to.empty()) out["linked_to"] = version.linked_to;
  return out;
}

HttpResponse no_content_or_problem(const Status& done) {
  return done ? HttpResponse{.status = 204} : problem(done.error());
}

}  // namespace

void get_volume_quota(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto quota = context.volumes->quota(request.caller);
  respond({.body = to_text({{"bytes_max", quota.bytes_max},
                            {"files_max", quota.files_max},
                            {"quota_bytes", quota.quota_bytes},
                            {"used_bytes", quota.used_bytes}})});
}

void missing_volume_chunks(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto hashes = form_in(request, volume_chunks_fields);
  if (!hashes) return respond(problem(hashes.error()));
  auto missing = nlohmann::ordered_json::array();
  for (const auto& hash : context.volumes->missing_chunks(request.caller, *hashes)) missing.push_back(to_hex(hash));
  respond({.body = to_text({{"missing", std::move(missing)}})});
}

void put_volume_chunk(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto hash = parse_hash(arguments.front());
  const auto stored = hash ? context.volumes->put_chunk(request.caller, *hash, request.body) : hash.error();
  if (!stored && stored.error().kind == ErrorKind::corrupt)
    return respond(problem(400, "corrupt", reason_of(stored.error())));
  respond(no_content_or_problem(stored));
}

void get_or_put_volume(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                       Respond respond) {
  const auto hash = parse_hash(arguments.front());
  if (!hash) return respond(problem(hash.error()));
  auto& volumes = *context.volumes;
  const auto volume =
      request.method == "PUT" ? volumes.commit(request.caller, *hash) : volumes.find(request.caller, *hash);
  if (!volume) return respond(problem(volume.error()));
  respond({.body = to_text({{"hash", to_hex(*hash)}, {"bytes", volume->bytes}, {"files", volume->files}})});
}

void get_volume_chunk(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto volume = parse_hash(arguments.front());
  const auto hash = volume ? parse_hash(arguments.back()) : volume;
  auto frame = hash ? context.volumes->get_chunk(request.caller, *volume, *hash) : hash.error();
  respond(frame ? HttpResponse{.content_type = "application/zstd", .body = std::move(*frame)} : problem(frame.error()));
}

void list_datasets(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  auto rows = nlohmann::ordered_json::array();
  for (const auto& dataset : context.volumes->list_datasets(request.caller)) {
    for (const auto& version : dataset.versions) rows.push_back(dataset_json(dataset, version));
  }
  respond({.body = to_text({{"datasets", std::move(rows)}})});
}

void add_dataset(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  constexpr std::size_t sites_max = 64;
  const auto form = form_in(request, new_dataset_fields);
  if (form && form->sites && form->sites->size() > sites_max)
    return respond(bad_parameter("sites", {ReasonCode::must_have_fewer, {{"most", sites_max}}}));
  const auto dataset = form ? context.volumes->add_dataset(request.caller, *form) : form.error();
  if (!dataset) return respond(problem(dataset.error()));
  respond({.status = 201, .body = to_text(dataset_json(*dataset, dataset->versions.back()))});
}

void put_dataset_file(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto path = request.parameter("path");
  if (!path) return respond(bad_parameter("path", ReasonCode::must_be_given));
  std::uint64_t offset = 0;
  if (!read_number(request, "offset", offset)) return respond(bad_parameter("offset", ReasonCode::must_be_bytes));
  respond(no_content_or_problem(
      context.volumes->put_file(request.caller, arguments.front(), std::string(*path), offset, request.body)));
}

void remove_dataset(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const std::string owner(request.parameter("user").value_or(""));
  const auto removed = context.volumes->remove_dataset(request.caller, arguments.front(), owner);
  if (removed && (!owner.empty() || is_platform_user(request.caller.user)))
    context.audit({.act = "remove_dataset",
                   .actor = request.caller.user,
                   .subject = arguments.front(),
                   .allowed = true,
                   .text = "of " + (owner.empty() ? "the actor's organisation" : owner)});
  respond(no_content_or_problem(removed));
}

void copy_dataset(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto site = form_in(request, dataset_copy_fields);
  if (site && site->value.empty()) return respond(bad_parameter("site", ReasonCode::must_be_given));
  const auto copy = site ? context.volumes->copy_dataset(request.caller, arguments.front(), *site) : site.error();
  if (!copy) return respond(problem(copy.error()));
  respond({.body = to_text({{"site", site->value},
                            {"version", copy->version.number},
                            {"bytes", copy->version.bytes},
                            {"bytes_there", copy->bytes_there},
                            {"complete", copy->is_whole}})});
}

}  // namespace hansa::gateway
