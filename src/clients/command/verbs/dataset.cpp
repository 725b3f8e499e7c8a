#include <algorithm>
#include <fstream>
#include <sstream>
#include <thread>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/types/platform_user.hpp"
#include "messages/datasets.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/files/bucket_key.hpp"
#include "src/clients/command/files/bucket_list.hpp"
#include "src/clients/command/files/dataset_files.hpp"
#include "src/clients/command/files/object_store.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/files/volume_copy.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/volumes/volume_link.hpp"

namespace hansa::client {
namespace {

Result<nlohmann::json> ask_about_datasets(Context& context, const Ask& what) {
  const auto reply = context.daemon.ask(what);
  return reply ? parse_answer(reply->body) : reply.error();
}

Result<std::vector<std::string>> parse_dataset_sites(const std::string& text) {
  std::vector<std::string> sites;
  std::istringstream words(text == "*" ? "" : text + ",");
  for (std::string word; std::getline(words, word, ',');) {
    const auto site = parse_site_name(word);
    if (!site) return site.error();
    sites.push_back(site->value);
  }
  return sites;
}

Outcome print_dataset_version(const Args& args, const nlohmann::json& dataset) {
  if (args.has("json")) return print(dataset.dump() + "\n"), 0;
  print(tr("data set {}, version {}: {} in {} files and folders\n", text_of(dataset, "name"),
           text_of(dataset, "version"), format_bytes(number_of(dataset, "bytes")), text_of(dataset, "files")));
  return 0;
}

Result<Volume> send_remote_folder(Daemon& daemon, const RemoteFolder& remote) {
  const auto limits = ask_volume_limits(daemon);
  if (!limits) return limits.error();
  if (auto copied = remote.download(*limits); !copied) return copied.error();
  auto volume = send_volume(daemon, {.folder = remote.local()});
  forget_chunks_of({.folder = remote.local()});
  return volume;
}

Result<Volume> send_dataset_files(Daemon& daemon, const std::string& place) {
  const auto remote = RemoteFolder::named(place);
  if (!remote) return remote.error();
  if (*remote) return send_remote_folder(daemon, **remote);
  if (const auto folder = staging::open_folder(place); !folder) return usage_error(reason_of(folder.error()));
  return send_dataset_folder(daemon, place);
}

// The key is never taken from the user's variables or settings, because a key there may allow far more than reading.
Result<BucketKey> key_for_link(const Args& args) {
  const auto path = args.last("key-file");
  if (path.has_value() == args.has("no-key"))
    return usage_error(
        tr("name a read-only key with --key-file FILE, which this site and the hosts of your jobs will hold; for a "
           "public bucket write --no-key"));
  if (!path) return BucketKey{};
  std::ifstream file(*path == "-" ? "/dev/stdin" : *path, std::ios::binary);
  if (!file) return usage_error(reason_of(staging::file_error(ReasonCode::path_not_read, *path, errno)));
  if (*path != "-" && !path->starts_with("/dev/") && !staging::holds_secrets(*path))
    remark(tr("{} would travel with a job from its folder: delete it afterwards, or move it to ~/.aws", *path));
  std::string text(65'536, '\0');
  text.resize(static_cast<std::size_t>(file.read(text.data(), std::ssize(text)).gcount()));
  return parse_bucket_key(text);
}

Result<BucketAccess> bucket_to_link(const Args& args) {
  const auto option_or = [&](const char* option, const char* variable, const char* other) {
    const auto value = args.last(option).value_or(from_environment(variable));
    return value.empty() ? from_environment(other) : value;
  };
  const auto key = key_for_link(args);
  if (!key) return key.error();
  auto place = args.words[2].starts_with("s3://") ? args.words[2].substr(5) : "";
  place.erase(place.find_last_not_of('/') + 1);
  const auto slash = place.find('/');
  const BucketAccess access{{option_or("endpoint", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
                             option_or("region", "AWS_REGION", "AWS_DEFAULT_REGION"), place.substr(0, slash),
                             slash == place.npos ? "" : place.substr(slash + 1)},
                            *key};
  if (auto valid = staging::check_bucket_access(access); !valid) return valid.error();
  return access;
}

Result<Volume> send_link(Daemon& daemon, const Args& args, nlohmann::ordered_json& wanted) {
  const auto access = bucket_to_link(args);
  if (!access) return access.error();
  const auto& [address, key] = *access;
  const std::pair<const char*, std::string> fields[] = {
      {"endpoint", address.endpoint}, {"region", address.region}, {"bucket", address.bucket},
      {"prefix", address.prefix},     {"access_key_id", key.id},  {"secret_access_key", key.secret}};
  for (const auto& [name, value] : fields) {
    if (!value.empty()) wanted["link"][name] = value;
  }
  if (!key.id.empty())
    remark(tr("this site, and each host that gets a job with this data set, will hold the key: it should only read {}",
              address.url()));
  return send_object_list(daemon, *access, !args.has("no-checksums"));
}

Outcome add_own_dataset(Context& context, const Args& args) {
  const auto& name = args.words[1];
  if (!is_dataset_name(name))
    return usage_error(tr("'{}' is not a name for a data set: use 1 to 63 of a-z, 0-9, '-', '_' and '.'", name));
  nlohmann::ordered_json wanted{{"name", name}};
  if (const auto text = args.last("sites")) {
    const auto sites = parse_dataset_sites(*text);
    if (!sites) return sites.error();
    wanted["sites"] = *sites;
  }
  const auto volume = args.words[0] == "link" ? send_link(context.daemon, args, wanted)
                                              : send_dataset_files(context.daemon, args.words[2]);
  if (!volume) return volume.error();
  wanted["volume"] = to_hex(volume->hash);
  const auto added = ask_about_datasets(context, {.method = "POST", .target = "/v1/datasets", .json = &wanted});
  if (!added) return added.error();
  return print_dataset_version(args, *added);
}

// Filters by owner, because an operator's list has the data sets of all users.
Result<nlohmann::json> find_own_dataset(Context& context, const std::string& which) {
  const auto me = ask_about_datasets(context, {.target = "/v1/me"});
  const auto all = me ? ask_about_datasets(context, {.target = "/v1/datasets"}) : me;
  if (!all) return all.error();
  const auto choice = parse_dataset_choice(which).value_or(DatasetChoice{});
  nlohmann::json found;
  for (const auto& each : list_of(*all, "datasets")) {
    if (text_of(each, "name") == choice.name && text_of(each, "owner") == party_of(text_of(*me, "user")) &&
        (choice.version == 0 || number_of(each, "version") == choice.version))
      found = each;
  }
  if (found.is_null()) return not_found({ReasonCode::dataset_not_found, {{"dataset", staging::shown_path(which)}}});
  return found;
}

Outcome get_own_dataset(Context& context, const Args& args) {
  const auto dataset = find_own_dataset(context, args.words[1]);
  const auto hash = dataset ? parse_hash(text_of(*dataset, "hash")) : dataset.error();
  if (!hash) return hash.error();
  const auto place = args.words.size() > 2 ? args.words[2] : text_of(*dataset, "name");
  const auto remote = RemoteFolder::named(place);
  if (!remote) return remote.error();
  auto copied = copy_volume(context.daemon, *hash, *remote ? (*remote)->local() : place);
  if (copied && *remote) copied = (*remote)->upload();
  return copied ? print_dataset_version(args, *dataset) : copied.error();
}

std::vector<Cell> dataset_row(const nlohmann::json& dataset) {
  std::string sites;
  for (const auto& site : list_of(dataset, "sites")) {
    if (site.is_string()) sites += (sites.empty() ? "" : ",") + site.get<std::string>();
  }
  return {text_of(dataset, "name"),
          Cell::number(text_of(dataset, "version")),
          text_of(dataset, "owner"),
          Cell::number(format_bytes(number_of(dataset, "bytes"))),
          Cell::number(text_of(dataset, "files")),
          show_time(text_of(dataset, "added")),
          sites.empty() ? "*" : sites};
}

Outcome list_own_datasets(Context& context, const Args& args) {
  const auto own = ask_about_datasets(context, {.target = "/v1/datasets"});
  if (!own) return own.error();
  if (args.has("json")) return print(own->dump() + "\n"), 0;
  const auto sites = ask_about_datasets(context, {.target = "/v1/sites"});
  if (!sites) return sites.error();
  Table table{.header = {N_("NAME"), N_("VERSION"), N_("OWNER"), N_("SIZE"), N_("FILES"), N_("ADDED"), N_("SITES")},
              .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const auto& dataset : list_of(*own, "datasets")) table.rows.push_back(dataset_row(dataset));
  for (const auto& site : list_of(*sites, "sites")) {
    for (const auto& name : list_of(site, "datasets")) {
      if (name.is_string())
        table.rows.push_back({name.get<std::string>(), "-", tr("(operator)"), "-", "-", "-", text_of(site, "site")});
    }
  }
  print(table.text(context.coloured));
  return 0;
}

Outcome remove_own_dataset(Context& context, const Args& args) {
  const auto owner = args.has("user") ? "?user=" + escape(*args.last("user")) : "";
  const auto reply =
      context.daemon.ask({.method = "DELETE", .target = "/v1/datasets/" + escape(args.words[1]) + owner});
  return reply ? Outcome(0) : reply.error();
}

// Polls until the copy is done. Later requests name the version of the first answer, in case a newer one is added.
Outcome copy_own_dataset(Context& context, const Args& args) {
  constexpr std::chrono::milliseconds pause_max(2'000);
  auto which = args.words[1];
  const auto& site = args.words[2];
  const nlohmann::ordered_json wanted{{"site", site}};
  for (std::chrono::milliseconds pause(20);; pause = std::min(2 * pause, pause_max)) {
    const auto copy = ask_about_datasets(
        context, {.method = "POST", .target = "/v1/datasets/" + escape(which) + "/copy", .json = &wanted});
    if (!copy) return copy.error();
    which = which.substr(0, which.find('@')) + "@" + text_of(*copy, "version");
    const auto text = tr("{}: {} of {} are at {}", which, format_bytes(number_of(*copy, "bytes_there")),
                         format_bytes(number_of(*copy, "bytes")), site);
    if (flag_of(*copy, "complete")) return print((args.has("json") ? copy->dump() : text) + "\n"), 0;
    if (pause == pause_max) remark(text);
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace

Outcome run_dataset(Context& context, const Args& args) {
  const auto is = [&](const char* verb, std::size_t words) {
    return args.words.size() == words && args.words[0] == verb;
  };
  const bool adds = is("add", 3) || is("link", 3);
  if (!is("link", 3) && (args.has("key-file") || args.has("no-key") || args.has("no-checksums") ||
                         args.has("endpoint") || args.has("region")))
    return usage_error(
        tr("--key-file, --no-key, --no-checksums, --endpoint and --region belong to dataset link NAME "
           "s3://BUCKET/PREFIX"));
  if ((args.has("sites") && !adds) || (args.has("user") && !is("remove", 2)))
    return usage_error(tr("--sites belongs to dataset add NAME FOLDER, and --user to dataset remove NAME"));
  if (adds) return add_own_dataset(context, args);
  if (is("get", 2) || is("get", 3)) return get_own_dataset(context, args);
  if (is("list", 1)) return list_own_datasets(context, args);
  if (is("remove", 2)) return remove_own_dataset(context, args);
  if (is("copy", 3)) return copy_own_dataset(context, args);
  return usage_error(
      tr("write dataset add NAME FOLDER, dataset link NAME s3://BUCKET/PREFIX, dataset get NAME [FOLDER], dataset "
         "list, dataset remove NAME or dataset copy "
         "NAME SITE"));
}

}  // namespace hansa::client
