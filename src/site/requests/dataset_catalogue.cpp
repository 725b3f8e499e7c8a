#include "src/site/requests/dataset_catalogue.hpp"

#include <fstream>
#include <iomanip>
#include <sstream>

#include "messages/datasets.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/files/files.hpp"
#include "src/site/staging/volumes/disk_space.hpp"

namespace hansa {
namespace {

constexpr const char* dataset_suffix = ".dataset";

std::string dataset_text(const Dataset& dataset) {
  std::ostringstream text;
  text << dataset.name << ' ' << std::quoted(dataset.owner) << ' ' << dataset.last_number << '\n';
  if (dataset.writer) text << "writer " << file_name(*dataset.writer) << '\n';
  if (!dataset.image.empty()) text << "image " << dataset.image << '\n';
  if (const auto& machine = dataset.machine)
    text << "machine " << machine->job << ' ' << machine->time_s << ' ' << std::quoted(machine->settings) << ' '
         << machine->former_job << '\n';
  if (dataset.restored_version != 0) text << "restored " << dataset.restored_version << '\n';
  for (const auto& site : dataset.sites) text << "site " << site.value << '\n';
  for (const auto& each : dataset.versions) {
    text << "version " << each.number << ' ' << to_hex(each.hash) << ' ' << each.bytes << ' ' << each.files << ' '
         << each.added.unix_ms;
    if (!each.linked_to.empty()) text << ' ' << std::quoted(each.linked_to);
    text << '\n';
  }
  return text.str() + "end\n";
}

std::optional<Dataset> read_dataset_file(const std::string& path) {
  std::ifstream file(path);
  Dataset dataset;
  file >> dataset.name >> std::quoted(dataset.owner) >> dataset.last_number;
  std::string word;
  if (std::string run; file >> word && word == "writer" && file >> run >> word)
    dataset.writer = parse_run_file_name(run);
  if (word == "image") file >> dataset.image >> word;
  if (word == "machine") {
    auto& machine = dataset.machine.emplace();
    file >> machine.job >> machine.time_s >> std::quoted(machine.settings);
    if (file.peek() == ' ') file >> machine.former_job;
    file >> word;
  }
  if (word == "restored") file >> dataset.restored_version >> word;
  for (; file && word == "site"; file >> word) file >> dataset.sites.emplace_back().value;
  for (; file && word == "version"; file >> word) {
    auto& version = dataset.versions.emplace_back();
    file >> version.number >> word >> version.bytes >> version.files >> version.added.unix_ms;
    if ((file >> std::ws).peek() == '"') file >> std::quoted(version.linked_to);
    const auto hash = parse_hash(word);
    if (!hash) return std::nullopt;
    version.hash = *hash;
  }
  return word == "end" && !dataset.versions.empty() ? std::optional(dataset) : std::nullopt;
}

}  // namespace

Status DatasetCatalogue::load() {
  const std::lock_guard lock(mutex_);
  std::string damaged;
  staging::for_each_name(folder_, [&](const std::string& hex) {
    const auto user = parse_hash(hex);
    staging::for_each_name(folder_ + "/" + hex, [&](const std::string& name) {
      if (!user || !name.ends_with(dataset_suffix)) return;
      const auto path = folder_ + "/" + hex + "/" + name;
      if (const auto dataset = read_dataset_file(path)) {
        by_user_[*user][dataset->name] = *dataset;
      } else {
        damaged = path;
      }
    });
  });
  if (damaged.empty()) return success();
  return corrupt({ReasonCode::dataset_damaged, {{"path", damaged}}});
}

std::optional<Dataset> DatasetCatalogue::find(const ContentHash& user, const DatasetChoice& choice) const {
  const std::lock_guard lock(mutex_);
  const auto own = by_user_.find(user);
  if (own == by_user_.end() || !own->second.contains(choice.name)) return std::nullopt;
  auto dataset = own->second.at(choice.name);
  if (choice.version != 0)
    std::erase_if(dataset.versions, [&](const auto& each) { return each.number != choice.version; });
  return dataset.versions.empty() ? std::nullopt : std::optional(dataset);
}

std::vector<Dataset> DatasetCatalogue::list(const std::optional<ContentHash>& user) const {
  const std::lock_guard lock(mutex_);
  std::vector<Dataset> all;
  for (const auto& [owner, datasets] : by_user_) {
    if (user && owner != *user) continue;
    for (const auto& named : datasets) all.push_back(named.second);
  }
  return all;
}

Result<Dataset> DatasetCatalogue::add(const ContentHash& user, const std::string& owner, const NewDataset& added,
                                      DatasetVersion version, const std::optional<RunKey>& writer) {
  constexpr std::size_t versions_per_user_max = 10'000;
  const std::lock_guard lock(mutex_);
  const auto& own = by_user_[user];
  std::size_t versions = 0;
  for (const auto& named : own) versions += named.second.versions.size();
  if (versions >= versions_per_user_max)
    return refusal({ReasonCode::datasets_limit, {{"most", versions_per_user_max}}});
  auto dataset = own.contains(added.name) ? own.at(added.name) : Dataset{.name = added.name, .owner = owner};
  if (added.sites) dataset.sites = *added.sites;
  if (writer) dataset.writer = writer;
  dataset.image = added.image;
  if (dataset.versions.empty() || dataset.versions.back().hash != version.hash) {
    version.number = ++dataset.last_number;
    dataset.versions.push_back(version);
  }
  if (auto saved = save(user, dataset); !saved) return saved.error();
  return dataset;
}

Status DatasetCatalogue::set_sites(const DatasetRestriction& restriction) {
  const std::lock_guard lock(mutex_);
  const auto& own = by_user_[restriction.user];
  if (!own.contains(restriction.name))
    return not_found({ReasonCode::dataset_not_found, {{"dataset", restriction.name}}});
  auto dataset = own.at(restriction.name);
  // A restore may have brought back an older data set of this name. Never allow that one more sites than it has.
  auto sites = restriction.sites;
  if (!dataset.sites.empty() &&
      std::ranges::count(dataset.versions, restriction.oldest_version, &DatasetVersion::hash) == 0) {
    std::erase_if(sites, [&](const SiteName& site) { return std::ranges::count(dataset.sites, site) == 0; });
    if (sites.empty()) return success();
  }
  dataset.sites = sites;
  return save(restriction.user, dataset);
}

Status DatasetCatalogue::set_machine(const ContentHash& user, const std::string& name, const MachineRecord& machine) {
  const std::lock_guard lock(mutex_);
  if (!by_user_[user].contains(name)) return not_found({ReasonCode::dataset_not_found, {{"dataset", name}}});
  auto dataset = by_user_[user].at(name);
  dataset.machine = machine;
  return save(user, dataset);
}

Status DatasetCatalogue::note_restore(const std::function<bool(const Dataset&)>& is_concerned) {
  const std::lock_guard lock(mutex_);
  auto all = by_user_;  // saving changes the map
  for (auto& [user, datasets] : all) {
    for (auto& [name, dataset] : datasets) {
      if (!is_concerned(dataset)) continue;
      dataset.restored_version = dataset.versions.back().number;
      if (auto saved = save(user, dataset); !saved) return saved;
    }
  }
  return success();
}

Result<std::vector<DatasetVersion>> DatasetCatalogue::remove(const ContentHash& user, const DatasetChoice& choice) {
  const std::lock_guard lock(mutex_);
  std::vector<DatasetVersion> removed;
  if (!by_user_[user].contains(choice.name)) return removed;
  auto dataset = by_user_[user].at(choice.name);
  for (const auto& each : std::exchange(dataset.versions, {}))
    (choice.version == 0 || each.number == choice.version ? removed : dataset.versions).push_back(each);
  if (auto saved = save(user, dataset); !saved) return saved.error();
  return removed;
}

Status DatasetCatalogue::save(const ContentHash& user, const Dataset& dataset) {
  const auto path = folder_ + "/" + to_hex(user) + "/" + dataset.name + dataset_suffix;
  const bool is_saved = dataset.versions.empty() ? ::unlink(path.c_str()) == 0 && sync_folder_of(path)
                                                 : replace_file(path, dataset_text(dataset), {.is_synced = true});
  if (!is_saved) return staging::file_error(ReasonCode::path_not_written, path, errno);
  by_user_[user].erase(dataset.name);
  if (!dataset.versions.empty()) by_user_[user].emplace(dataset.name, dataset);
  return success();
}

}  // namespace hansa
