// dataset add, get, list, remove, copy.
#include <algorithm>
#include <sstream>
#include <thread>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/types/platform_user.hpp"
#include "messages/datasets.hpp"
#include "src/client/files/dataset_files.hpp"
#include "src/client/files/object_store.hpp"
#include "src/client/files/volume.hpp"
#include "src/client/files/volume_copy.hpp"
#include "src/client/text/amounts.hpp"
#include "src/client/text/json_read.hpp"
#include "src/client/text/table.hpp"
#include "src/client/text/times.hpp"
#include "src/client/verbs/verbs.hpp"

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
  const auto volume = send_dataset_files(context.daemon, args.words[2]);
  if (!volume) return volume.error();
  wanted["volume"] = to_hex(volume->hash);
  const auto added = ask_about_datasets(context, {.method = "POST", .target = "/v1/datasets", .json = &wanted});
  if (!added) return added.error();
  return print_dataset_version(args, *added);
}

// An operator's list has those of all users.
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

// The first answer fixes the version.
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
  if ((args.has("sites") && !is("add", 3)) || (args.has("user") && !is("remove", 2)))
    return usage_error(tr("--sites belongs to dataset add NAME FOLDER, and --user to dataset remove NAME"));
  if (is("add", 3)) return add_own_dataset(context, args);
  if (is("get", 2) || is("get", 3)) return get_own_dataset(context, args);
  if (is("list", 1)) return list_own_datasets(context, args);
  if (is("remove", 2)) return remove_own_dataset(context, args);
  if (is("copy", 3)) return copy_own_dataset(context, args);
  return usage_error(
      tr("write dataset add NAME FOLDER, dataset get NAME [FOLDER], dataset list, dataset remove NAME or dataset copy "
         "NAME SITE"));
}

}  // namespace hansa::client
