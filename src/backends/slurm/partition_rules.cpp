#include "src/backends/slurm/partition_rules.hpp"

#include <algorithm>
#include <charconv>

#include "hansa/types/letter_case.hpp"
#include "src/backends/slurm/slurm_text.hpp"

namespace hansa::slurm {
namespace {

using NameSet = std::set<std::string>;

NameSet names_in(std::string_view list) {
  if (list.empty() || in_lower_case(list) == "all" || list == "(null)") return {};
  const auto names = trimmed_cells(list, ',');
  return {names.begin(), names.end()};
}

// Slurm ignores case in the names of accounts and QOS.
NameRule rule_in(std::string_view line, const std::string& kind) {
  const auto list = [&](const char* verb) { return names_in(in_lower_case(value_in(line, verb + kind + "="))); };
  return {list("Allow"), list("Deny")};
}

// Groups from a directory service may have blanks in their names, so the list extends to the next key.
NameSet groups_in(std::string_view line) {
  constexpr std::string_view key = " AllowGroups=";
  const auto at = line.find(key);
  if (at == std::string_view::npos) return {};
  line.remove_prefix(at + key.size());
  const auto next = line.find('=');
  return names_in(next == std::string_view::npos ? line : line.substr(0, line.rfind(' ', next)));
}

std::string name_in(std::string_view line, std::string_view key) {
  const auto value = value_in(line, key);
  return in_lower_case(value.substr(0, value.find('(')));
}

std::string broken_rule(const NameRule& rule, const NameSet& names, const std::string& kind) {
  const auto is_in = [&](const NameSet& list) { return std::ranges::find_first_of(names, list) != names.end(); };
  if (!rule.allowed.empty()) return is_in(rule.allowed) ? "" : "Allow" + kind;
  return is_in(rule.denied) ? "Deny" + kind : "";
}

// Since Slurm 23.02, a rule for an account also applies to the accounts below it.
NameSet with_parents(const AccessRules& rules, std::string account) {
  NameSet names;
  while (names.insert(account).second && rules.year >= 23 && rules.parents.contains(account))
    account = rules.parents.at(account);
  return names;
}

std::string account_of(const AccessRules& rules, const Applicant& job) {
  auto account = option_among(job.options, "--account", "-A");
  for (const auto& each : rules.associations) {
    if (account.empty() && each.is_default && each.user == in_lower_case(job.user)) account = each.account;
  }
  return account;
}

const Association* association_of(const AccessRules& rules, const std::string& user, const std::string& account,
                                  const std::string& partition) {
  for (const auto& place : {in_lower_case(partition), std::string()}) {
    const auto found = std::ranges::find_if(rules.associations, [&](const Association& each) {
      return each.user == in_lower_case(user) && each.partition == place &&
             (account.empty() || each.account == account);
    });
    if (found != rules.associations.end()) return &*found;
  }
  return nullptr;
}

std::string accounting_rule_against(const AccessRules& rules, const Applicant& job, const std::string& partition) {
  const auto account = account_of(rules, job);
  const auto* own = association_of(rules, job.user, account, partition);
  // When root submits, Slurm accepts an account that the user is not in. So any association of the user will do.
  if (own == nullptr && !job.submits_itself) own = association_of(rules, job.user, "", partition);
  if (own == nullptr && rules.needs_association && rules.knows(job.user)) return "AccountingStorageEnforce";
  const auto& of_partition = rules.partitions.at(partition);
  if (auto rule = broken_rule(of_partition.accounts, with_parents(rules, account), "Accounts"); !rule.empty())
    return rule;
  auto qos = option_among(job.options, "--qos", "-q");
  if (qos.empty()) qos = own != nullptr ? own->qos : "normal";
  return qos.empty() && job.submits_itself ? "" : broken_rule(of_partition.qos, {qos}, "Qos");
}

}  // namespace

std::string option_among(const std::vector<std::string>& words, const std::string& name, const std::string& letter) {
  std::string value, before;
  for (const auto& word : words) {
    if (!before.empty() && (before == name || before == letter)) value = word;
    if (word.starts_with(name + "=")) value = word.substr(name.size() + 1);
    if (!letter.empty() && word.starts_with(letter)) value = word.substr(letter.size());
    before = word;
  }
  return in_lower_case(value);
}

void AccessRules::read_partitions(std::string_view text) {
  partitions.clear();
  for (const auto line : lines_of(text)) {
    partitions[std::string(value_in(line, "PartitionName="))] = {
        .groups = {groups_in(line), {}},
        .accounts = rule_in(line, "Accounts"),
        .qos = rule_in(line, "Qos"),
        .root_only = value_in(line, "RootOnly=") == "YES",
        .needs_reservation = value_in(line, "ReqResv=") == "YES"};
  }
}

void AccessRules::read_configuration(std::string_view text) {
  preemption = parse_preemption(text);
  for (const auto line : lines_of(text)) {
    const auto sides = trimmed_cells(line, '=');
    const auto key = sides.front(), value = sides.back();
    if (key == "ClusterName") cluster = value;
    if (key == "SLURM_VERSION") std::from_chars(value.data(), value.data() + value.size(), year);
    if (key == "AccountingStorageEnforce") needs_association = names_in(value).contains("associations");
    if (key == "JobSubmitPlugins") rewrites_jobs = !names_in(value).empty();
  }
}

void AccessRules::read_associations(std::string_view text) {
  associations.clear();
  parents.clear();
  for (const auto line : lines_of(text)) {
    const auto user = name_in(line, "UserName="), account = name_in(line, "Account=");
    if (!user.empty()) {
      associations.push_back({user, account, name_in(line, "Partition="), value_in(line, "DefAssoc=") == "Yes"});
    } else if (!account.empty()) {
      parents[account] = name_in(line, "ParentAccount=");
    }
  }
}

void AccessRules::read_reservations(std::string_view text) {
  users_of_reservations.clear();
  for (const auto line : lines_of(text))
    users_of_reservations[name_in(line, "ReservationName=")] = names_in(value_in(line, "Users="));
}

// Without a default, Slurm takes the only QOS of the association, or "normal".
void AccessRules::read_default_qos(std::string_view text) {
  const auto lower = in_lower_case(text);
  for (const auto line : lines_of(lower)) {
    const auto cells = trimmed_cells(line, '|');
    if (cells.size() != 5) continue;
    const std::string_view otherwise = names_in(cells[4]).size() == 1 ? cells[4] : "normal";
    for (auto& each : associations) {
      if (each.user == cells[0] && each.account == cells[1] && each.partition == cells[2])
        each.qos = cells[3].empty() ? otherwise : cells[3];
    }
  }
}

bool AccessRules::restricts(NameRule PartitionRules::*rule) const {
  return std::ranges::any_of(partitions, [&](const auto& each) { return !(each.second.*rule).empty(); });
}

bool AccessRules::knows(const std::string& user) const {
  return !needs_association || std::ranges::count(associations, in_lower_case(user), &Association::user) > 0;
}

bool AccessRules::reserves_for_root(const std::string& user, const std::vector<std::string>& options) const {
  const auto found = users_of_reservations.find(option_among(options, "--reservation"));
  return found != users_of_reservations.end() && found->second.contains("root") && !found->second.contains(user);
}

std::string AccessRules::rule_against(const Applicant& job, const std::string& partition) const {
  const auto found = partitions.find(partition);
  if (found == partitions.end()) return {};  // sbatch itself reports an unknown partition
  if (found->second.root_only) return "RootOnly";
  if (auto rule = broken_rule(found->second.groups, job.groups, "Groups"); !rule.empty()) return rule;
  // If the user submits, Slurm applies its own rules. So cases that can't be decided here are left to Slurm.
  if (job.submits_itself && (job.chooses_account || rewrites_jobs || !knows(job.user))) return {};
  if (found->second.needs_reservation && option_among(job.options, "--reservation").empty()) return "ReqResv";
  return accounting_rule_against(*this, job, partition);
}

}  // namespace hansa::slurm
