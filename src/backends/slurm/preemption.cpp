#include "src/backends/slurm/preemption.hpp"

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "hansa/types/letter_case.hpp"
#include "messages/preemption.hpp"
#include "src/backends/slurm/partition_rules.hpp"
#include "src/backends/slurm/slurm_text.hpp"

namespace hansa::slurm {
namespace {

struct Grant {
  std::int64_t grace_s = 0, exempt_s = 0;
};

bool lists_word(std::string_view list, std::string_view word) {
  return std::ranges::count(trimmed_cells(list, ','), word) > 0;
}

std::int64_t number_in(std::string_view line, std::string_view name) {
  return std::strtoll(std::string(value_in(line, name)).c_str(), nullptr, 10);
}

std::string_view line_of_partition(const LendingCluster& cluster, const std::string& name) {
  for (const auto line : lines_of(cluster.partitions)) {
    if (in_lower_case(value_in(line, "PartitionName=")) == name) return line;
  }
  return {};
}

std::optional<Grant> grant_of_partition(const LendingCluster& cluster, std::string_view line) {
  const auto is_above = [&](std::string_view other) {
    return number_in(other, "PriorityTier=") > number_in(line, "PriorityTier=");
  };
  if (value_in(line, "PreemptMode=") == "OFF" || std::ranges::none_of(lines_of(cluster.partitions), is_above))
    return std::nullopt;
  return Grant{number_in(line, "GraceTime="), cluster.preemption.exempt_s};
}

std::optional<Grant> grant_of_qos(const LendingCluster& cluster, const std::string& name) {
  std::optional<Grant> grant;
  bool has_preemptor = false;
  for (const auto line : lines_of(cluster.qos)) {
    const auto cells = trimmed_cells(line, '|');
    if (cells.size() < 4) continue;
    has_preemptor = has_preemptor || lists_word(cells[3], name);
    if (cells[0] == name)
      grant = Grant{parse_span_s(cells[1]), cells[2].empty() ? cluster.preemption.exempt_s : parse_span_s(cells[2])};
  }
  return has_preemptor ? grant : std::nullopt;
}

std::vector<Reason> shortfalls(const Grant& grant, const std::string& pool, const Loan& loan, Duration poll_max) {
  const auto whole_seconds = [](Duration time) { return std::chrono::ceil<std::chrono::seconds>(time).count(); };
  std::vector<Reason> warnings;
  if (const auto least = whole_seconds(loan.notice + poll_max); grant.grace_s < least)
    warnings.push_back({ReasonCode::slurm_grace_too_short, {{"pool", pool}, {"is", grant.grace_s}, {"least", least}}});
  if (const auto least = whole_seconds(loan.least_run); grant.exempt_s < least)
    warnings.push_back({ReasonCode::slurm_preempts_early, {{"pool", pool}, {"is", grant.exempt_s}, {"least", least}}});
  return warnings;
}

}  // namespace

Preemption parse_preemption(std::string_view configuration) {
  Preemption found;
  for (const auto line : lines_of(configuration)) {
    const auto sides = trimmed_cells(line, '=');
    const auto key = sides.front(), value = sides.back();
    if (key == "PreemptMode") {
      found.is_on = value != "OFF";
      found.suspends = lists_word(value, "GANG") || lists_word(value, "SUSPEND");
    }
    if (key == "PreemptType") found.is_by_qos = value.ends_with("qos");
    if (key == "PreemptExemptTime") found.exempt_s = parse_span_s(value);
    if (key == "PrivateData") found.hides_jobs = lists_word(value, "jobs");
  }
  return found;
}

std::vector<std::string> lend_options(const std::vector<std::string>& lend_arguments, const std::string& pool,
                                      const std::vector<std::string>& derived_from) {
  const auto names_it = [&](const std::string& line) { return line.starts_with(pool + " "); };
  if (!derived_from.empty() && std::ranges::none_of(lend_arguments, names_it))
    return lend_options(lend_arguments, derived_from.front(), {derived_from.begin() + 1, derived_from.end()});
  std::vector<std::string> options;
  for (const auto& line : lend_arguments) {
    auto words = trimmed_cells(line, ' ');
    std::erase(words, "");
    const bool names_pool = !line.starts_with("--");
    if (words.empty() || (names_pool && words.front() != pool && words.front() != "*")) continue;
    options.insert(options.end(), words.begin() + (names_pool ? 1 : 0), words.end());
  }
  return options;
}

bool is_for_lent_jobs(const std::vector<std::string>& lend_arguments, const std::string& partition) {
  return std::ranges::any_of(lend_arguments, [&](const std::string& line) {
    const auto options = lend_options({line}, line.substr(0, line.find(' ')));
    return lists_word(option_among(options, "--partition", "-p"), in_lower_case(partition));
  });
}

std::vector<Reason> lending_warnings(const LendingCluster& cluster, const std::string& pool, const Loan& loan,
                                     const std::vector<std::string>& options, bool leaves_it_to_slurm) {
  const auto& preemption = cluster.preemption;
  const auto partitions = option_among(options, "--partition", "-p"), qos = option_among(options, "--qos", "-q");
  const auto partition = partitions.substr(0, partitions.find(','));
  const auto line = line_of_partition(cluster, partition);
  if (line.empty()) return {{ReasonCode::slurm_lacks_lent_partition, {{"pool", pool}, {"partition", partition}}}};
  const auto grant =
      preemption.is_by_qos ? grant_of_qos(cluster, qos.empty() ? "normal" : qos) : grant_of_partition(cluster, line);
  const auto about_pool = [&](ReasonId code) { return std::vector{Reason(code, {{"pool", pool}})}; };
  if (preemption.is_on && grant) {
    if (preemption.suspends) return about_pool(ReasonCode::slurm_gang_gives_no_notice);
    return shortfalls(*grant, pool, loan, cluster.poll_max);
  }
  if (preemption.is_on && leaves_it_to_slurm) return about_pool(ReasonCode::slurm_keeps_lent_jobs);
  return preemption.hides_jobs ? about_pool(ReasonCode::slurm_hides_waiting_jobs) : std::vector<Reason>();
}

}  // namespace hansa::slurm
