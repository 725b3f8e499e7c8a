#include "src/backends/slurm/organisation_accounts.hpp"

#include <algorithm>
#include <cstring>

#include "messages/guests.hpp"
#include "src/base/os/open_volume.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

Result<std::vector<Account>> resolve_organisation_accounts(const std::vector<std::string>& names,
                                                           const Account& of_other_guests) {
  std::vector<Account> accounts;
  std::set<uid_t> users{0, of_other_guests.uid};
  for (const auto& name : names) {
    if (!of_other_guests.switch_user) return usage_error(ReasonCode::organisation_accounts_need_root);
    auto account = find_account(name);
    if (!account) return usage_error({ReasonCode::organisation_account_unknown, {{"user", name}}});
    if (!users.insert(account->uid).second)
      return usage_error({ReasonCode::organisation_account_shared, {{"user", name}}});
    accounts.push_back(std::move(*account));
  }
  return accounts;
}

OrganisationAccounts::OrganisationAccounts(const std::vector<Account>& accounts, Site site)
    : site_(std::move(site)), records_(site_.folders.root() + "/.accounts") {
  for (const auto& account : accounts) slots_.push_back({account});
}

void OrganisationAccounts::load() {
  if (slots_.empty() || std::exchange(is_loaded_, true)) return;
  ::mkdir(records_.c_str(), 0700);
  const auto folder = open_folder(records_);
  for (auto& slot : slots_) {
    const auto record = FieldText::parse(read_file_at(folder.get(), slot.account.name.c_str()).value_or(""));
    if (!record) continue;
    slot.holder = record->find("holder");
    for (const auto& volume : record->all("volume")) slot.volumes.emplace(volume);
  }
  for (const auto& run : site_.folders.all()) {
    const auto user = user_of(run);
    for (auto& slot : slots_) {
      if (user == slot.account.uid) slot.runs.insert(run);
    }
  }
}

Status OrganisationAccounts::save(const Slot& slot) const {
  FieldText record;
  record.add("holder", slot.holder);
  for (const auto& volume : slot.volumes) record.add("volume", volume);
  if (replace_file_at(open_folder(records_).get(), slot.account.name.c_str(), record.text(), {.is_synced = true}))
    return success();
  return internal_error({ReasonCode::run_file_not_written, {{"file", records_}, {"error", std::strerror(errno)}}});
}

std::optional<uid_t> OrganisationAccounts::user_of(const RunKey& run) const {
  const auto spec =
      RunSpec::from_text(read_file_at(open_folder(site_.folders.control_of(run)).get(), "spec").value_or(""));
  return spec ? std::optional(spec->uid) : std::nullopt;
}

bool OrganisationAccounts::has_runs(Slot& slot) const {
  std::erase_if(slot.runs, [&](const RunKey& run) { return site_.need(run) == FilesNeed::none; });
  const auto is_gone = [&](const RunKey& run) {
    return ::access(site_.folders.work_of(run).c_str(), F_OK) != 0 && errno == ENOENT;
  };
  slot.runs.erase(slot.runs.begin(), std::ranges::find_if_not(slot.runs, is_gone));
  return !slot.runs.empty();
}

// Prefers an account that never had a holder, so that accounts change hands as rarely as possible.
OrganisationAccounts::Slot* OrganisationAccounts::find_free() {
  auto found = std::ranges::find(slots_, std::string(), &Slot::holder);
  if (found == slots_.end()) found = std::ranges::find_if(slots_, &Slot::is_free);
  return found == slots_.end() ? nullptr : &*found;
}

std::vector<std::string> OrganisationAccounts::accounts_in_doubt() {
  std::vector<std::string> names;
  for (auto& slot : slots_) {
    if (!slot.is_free() && !has_runs(slot)) names.push_back(slot.account.name);
  }
  return names;
}

void OrganisationAccounts::hear_of_batch_jobs(const std::vector<std::string>& asked,
                                              const std::set<std::string>& with_jobs) {
  for (auto& slot : slots_) {
    if (std::ranges::count(asked, slot.account.name) == 0) continue;
    slot.empty_answers = has_runs(slot) || with_jobs.contains(slot.account.name) ? 0 : slot.empty_answers + 1;
  }
}

// Closes the last holder's files to the account. A run's folder belongs to root, so mode 0700 closes all inside it.
bool OrganisationAccounts::clear(const Slot& slot) const {
  for (const auto& run : site_.folders.all()) {
    if (user_of(run) != slot.account.uid) continue;
    if (::chmod(site_.folders.of(run).c_str(), 0700) != 0 && errno != ENOENT) return false;
  }
  return std::ranges::all_of(slot.volumes,
                             [&](const auto& folder) { return close_volume_to(folder, slot.account.uid); });
}

Result<std::string> OrganisationAccounts::take(const StartRun& command) {
  load();
  const auto holder = account_holder(command.origin, command.request->user);
  const auto own = std::ranges::find(slots_, holder, &Slot::holder);
  auto* slot = own != slots_.end() ? &*own : find_free();
  if (slot == nullptr || (slot->holder != holder && !clear(*slot)))
    return refusal(ReasonCode::organisation_accounts_taken);
  Slot changed{slot->account, holder};
  if (slot->holder == holder) changed.volumes = slot->volumes;
  for (const auto& staged : command.volumes) changed.volumes.insert(staged.folder);
  if (changed.holder != slot->holder || changed.volumes != slot->volumes) {
    std::erase_if(changed.volumes,
                  [](const auto& folder) { return ::access(folder.c_str(), F_OK) != 0 && errno == ENOENT; });
    if (auto saved = save(changed); !saved) return saved.error();
    slot->holder = holder;
    slot->volumes = std::move(changed.volumes);
  }
  slot->runs.insert(command.run);
  slot->empty_answers = 0;
  return slot->account.name;
}

std::optional<std::set<std::string>> OrganisationAccounts::holders_if_all_taken() {
  load();
  if (slots_.empty() || find_free() != nullptr) return std::nullopt;
  std::set<std::string> holders;
  for (const auto& slot : slots_) holders.insert(slot.holder);
  return holders;
}

}  // namespace hansa
