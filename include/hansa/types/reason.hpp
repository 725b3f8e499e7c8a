// Reason: why something is as it is, or what comes next, as a code with values.
//
// Code decides by codes and passes reasons on. Sentences are made last, by to_text(), from one table for each language
// (src/types/reason_text.cpp). The codes' words are an interface of the API, the journal and the wire: add codes,
// never rename one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/words.hpp"

namespace hansa {

enum class ReasonCode : std::uint16_t {
  none,
  said,  // in words that have no code: of a user, a backend or a newer peer

  // What a job shows as REASON (docs/job-states.md).
  bidding,
  held,
  checkpoint,
  dependency,
  dependency_never_satisfied,
  dependency_results,
  begin_time,
  array_task_limit,
  resources,
  budget,
  descendants_cost,
  max_cost,
  better_hour,
  deadline_missed,
  no_site_fits,
  policy_of_site,
  staging_in,
  staging_out,
  cancelling,
  awaiting_host,
  awaiting_origin,
  awaiting_backend,
  tasks,
  results_in_conflict,
  results_missing,
  maintenance,
  files_port_closed,
  restored,
  may_have_run,
  batch_system,

  // Why a site makes no bid or refuses an award: DeclineReason.
  never_fits,
  too_busy,
  policy,
  draining,
  disk_full,
  isolated,
  overloaded,
  no_lease,
  lacks_label,
  slow_down,
  no_backend,
  lacks_dataset,

  // Why a host gives a run back: ReturnReason.
  drained,
  staging_failed,
  start_failed,
  lease_out,
  claim_lost,
  operator_order,

  // What became of the last attempt.
  refused,
  returned,
  taken_back,
  preempted,
  node_failed,
  lease_over,
  award_unanswered,
  run_again,
  held_by_user,
  host_suspect,
  host_lost_store,
  run_lost,
  host_given_up,
  checkpoint_lost,
  checkpoint_unusable,
  cancelled,
  tasks_split,
  folder_not_read,
  ran_since_copy,

  // How a run ended, as its host or its batch system says.
  exit_code,
  ended_by_signal,
  time_limit,
  out_of_memory,
  memory_shortage,
  lease_over_here,
  lease_over_before_start,
  stopped_before_start,
  requeued,
  stopped_by_hand,
  cancelled_by_operator,
  disk_limit,
  returned_to_origin,
  cannot_execute,
  wrapper_terminated,
  wrapper_killed,
  result_lost,
  machine_restarted,
  folder_not_entered,
  start_revoked,
  start_not_claimed,
  sbatch_refused,
  slurm_ended_before_start,
  slurm_cancelled,
  slurm_restarted,
  slurm_preempted,
  slurm_node_failed,
  slurm_killed_wrapper,
  slurm_forgot,

  // What rules a site out for a job.
  excluded,
  not_named,
  outside_region,
  without_region,
  too_far,
  distance_unknown,
  label_missing,
  host_cannot_merge,
  host_cannot_mount,
  host_lacks_software,
  other_architecture,
  needs_its_home,
  dataset_missing,
  pool_only_by_name,
  no_pool_fits,
  kept_here,

  // Why a site was not asked for a bid, or got no award.
  not_alive,
  not_connected,
  site_draining,
  asked_to_wait,
  failed_lately,
  failed_this_job,
  waits_there,
  no_gain_expected,
  others_better,
  no_answer,
  closed_early,
  bid_not_covered,
  bid_above_run_cost,
  bid_above_max_cost,
  other_currency,
  terms_unsound,
  bid_expired,

  // Why no site can run a job.
  against_here,
  against_site,
  pools_unknown,
  site_unknown,
  no_other_site,
  no_other_site_yet,
  no_site_can,

  // How a choice came out.
  no_usable_bid,
  starts_there,
  sooner_than_here,
  cheapest_offer,
  greenest_offer,
  co2_unknown,
  earliest_offer,
  sooner_than_there,
  gains_little_here,
  gains_little_there,
  runs_here,
  starts_here_soon,
  asks_nobody,
  nobody_to_ask,
  nobody_better,

  // What an operator's rule says of a job.
  accepted_by_rule,
  declined_by_rule,
  guests_accepted,
  guests_declined,
  too_many_accelerators,
  too_many_nodes,
  too_long,
  outside_hours,
  share_of_guests,
  share_of_site,
  may_leave,
  may_not_leave,
  others_may_leave,
  no_rule_lets_leave,
  pool_does_not_fit,

  // Why a file does not travel, or a result did not come home.
  file_not_made,
  file_too_large,
  too_many_files,
  file_list_full,
  file_unreadable,
  folder_unreadable,
  file_changed,
  file_name_refused,
  file_kind_refused,
  file_name_reserved,
  link_leaves_folder,
  file_of_run_given_up,
  file_behind_link,
  file_of_another_user,
  file_refused,
  file_not_stored,
  file_not_written,
  file_conflict,
  conflict_deleted_at_home,
  conflict_open,
  conflict_not_replaced,
  conflict_not_deleted,
  deletion_withheld,
  group_incomplete,
  file_not_deleted,
  folder_gone,
  file_lost,

  // What is said of an end, beside its cause.
  disk_limit_of_site,
  ended_by_unnamed_signal,
  script_or_interpreter,
  output_unmatched,
  and_more,
  home_returned,
  failed_in_copy,
  results_deleted,
  inputs_not_in_backup,

  // Why a run could not start.
  nothing_to_start,
  payload_unreadable,
  workdir_outside,
  checkpoint_outside,
  workdir_not_created,
  checkpoint_not_created,
  run_folder_not_created,
  run_file_not_written,
  runs_unreachable,
  wrapper_missing,
  guest_not_mapped,
  account_unknown,
  account_is_root,
  account_needs_root,
  no_partition,
  scope_refused,
  cgroup_not_entered,
  cgroup_not_enabled,
  cgroup_not_created,
  cgroup_limit_not_set,
  tmp_not_created,
  home_not_created,
  folder_not_given,
  script_not_given,
  files_not_given,
  streams_not_opened,
  process_not_created,
  group_not_created,
  job_cgroup_not_entered,
  streams_not_connected,
  workdir_not_entered,
  user_not_switched,
  root_not_dropped,
  wrapper_not_bound,
  namespace_not_created,
  user_not_mapped,
  mounts_not_separated,
  own_files_not_opened,
  site_files_not_hidden,
  mount_points_not_created,
  own_files_not_mounted,
  mount_refused,
  image_not_entered,
  image_lacks_program,
  isolation_failed,
  credit_limit,
  network_not_available,
  covers_not_read_only,

  // What the file system refused.
  path_not_read,
  path_not_written,
  path_not_created,
  path_not_replaced,
  path_not_synced,
  name_not_synced,
  owner_not_changed,
  mode_not_set,
  link_not_created,
  folder_not_created,
  folder_not_opened,
  path_not_entered,
  free_some_space,

  // What is wrong with a file, its name, or a list of files.
  images_not_run,
  pool_needs_image,
  image_needs_registry,
  image_origin_declined,
  image_repository_declined,
  image_too_large,
  image_unpacks_too_large,
  image_too_many_files,
  image_too_deep,
  image_unpacks_too_long,
  image_not_unpacked,
  image_malformed,
  image_tool_missing,
  image_interrupted,
  about_file,
  file_no_room,
  file_stayed,
  file_not_in_backup,
  file_was_away,
  file_is_secret,
  file_runs_by_itself,
  git_settings_left_out,
  file_not_regular,
  file_in_broken_checkpoint,
  kind_pipe,
  kind_socket,
  kind_device,
  kind_other,
  name_empty,
  name_too_long,
  name_absolute,
  name_holds_nul,
  name_not_unicode,
  name_part_empty,
  name_part_dots,
  name_part_too_long,
  pattern_unusable,
  entry_refused,
  entry_reserved,
  entry_with_content,
  entry_with_target,
  entry_size_wrong,
  entry_kind_unknown,
  entry_below_file,
  entry_leaves_folder,
  entry_named_twice,
  too_many_links,
  bundle_too_many_entries,
  bundle_too_large,
  folder_too_full,
  too_many_selected,
  or_leave_some_out,
  make_it_readable,
  inputs_too_large,
  folder_list_too_long,
  helper_lost,
  helper_not_user,

  // Why a chunk of a file can't be had.
  chunk_not_provided,
  chunk_not_of_run,
  chunk_damaged,
  chunk_missing,
  chunk_lost_again,
  chunks_missing,
  volume_invalid,
  volume_not_stored,
  volume_too_large,
  volume_too_many_files,
  volume_cache_full,
  volume_not_taken,
  volume_above_policy,
  chunk_store_full,
  result_list_damaged,
  part_damaged,
  part_gone,

  // Why a checkpoint can't be used.
  checkpoint_empty,
  checkpoint_not_entered,
  checkpoint_changed,
  checkpoint_too_full,
  checkpoint_too_many_files,
  checkpoint_list_too_long,
  checkpoint_list_malformed,
  checkpoint_not_written,
  checkpoint_no_room,
  partition_closed,

  // What will happen next.
  queue_by_arrival,
  queue_short_first,
  queue_protected,
  queue_brief,
  queue_within_share,
  queue_has_turn,
  queue_gives_way,
  estimate_by_limits,
  estimate_by_history,
  next_queued,
  next_release,
  next_checkpoint,
  next_files_home,
  next_dependency,
  next_results,
  next_never,
  next_begin,
  next_soonest,
  next_tasks,
  next_cancelled,
  next_moves,
  next_overdue,
  next_confirmed,
  next_cancelled_if_heard,
  next_if_heard,
  next_lease_over,
  next_run_given_up,
  next_custodian,
  next_agreement,
  next_origin_back,
  next_result_kept,
  next_budget,
  next_descendants_cost,
  next_run_cost,
  next_max_cost,
  next_better_hour,
  deadline_at_risk,
  next_shorter_time,
  next_restored,
  next_may_have_run,
  next_maintenance,
  next_maintenance_open,
  next_files_port,
  next_files_address,
  next_batch_system,
  next_pool_opens,
  next_backend_answers,

  // What is wrong with a site, as hansa status says it.
  no_site_reached,
  gap_view,
  gap_processes,
  gap_ipc,
  gap_cgroups,
  gap_sockets,
  gap_network,
  gap_outbound,
  gap_logout,
  gap_slurm,
  member_failed,
  charges_forked,
  charges_awaited,
  budget_low,
  account_not_a_budget,
  jobs_lack_memory,
  trial_running,
  trial_failed,
  trial_incomplete,
  next_trial_passes,
  root_squashed,
  no_files_travel,
  no_files_address,
  membership_expires,
  audit_not_written,
  audit_lines_missing,

  // Why a request to the API fails: what is wrong with it.
  body_too_large,
  not_json,
  socket_not_for_jobs,
  image_name_wrong,
  image_not_fetched,
  image_registry_silent,
  image_no_platform,
  image_registry_not_listed,
  image_being_fetched,
  jobs_per_request,
  in_job,
  wrong_field,
  unknown_field,
  must_be_text,
  must_be_shorter,
  must_be_plain,
  must_not_be_option,
  must_be_flag,
  must_be_count,
  must_be_amount,
  must_be_between,
  must_be_money,
  must_be_public_key,
  must_be_month,
  must_be_positive,
  must_be_list,
  must_have_fewer,
  must_be_object,
  must_be_one_of,
  must_be_given,
  wrong_site_name,
  wrong_job_name,
  wrong_hash,
  nothing_to_run,
  no_resources,
  script_too_large,
  job_too_large,
  volume_path_invalid,
  volume_file_invalid,
  volume_quota,
  volume_disk_full,
  volume_not_of_job,
  dataset_name_invalid,
  dataset_not_found,
  dataset_declared,
  dataset_shadowed,
  dataset_without_files,
  dataset_may_not_go,
  dataset_twice,
  dataset_copy_failed,
  dataset_copy_silent,
  datasets_limit,
  inputs_not_uploaded,

  // Who asks may not.
  token_needed,
  token_unknown,
  token_expired,
  session_over,
  sign_in_over,
  sign_in_declined,
  no_provider,
  provider_silent,
  provider_failed,
  token_outlives_maker,
  provider_first,
  own_token_over,
  host_unknown,
  token_reads_only,
  operators_only,
  operators_are,
  platform_off,
  not_for_organisations,
  platform_people_only,
  administrators_only,
  organisation_needed,
  organisation_suspended,
  organisation_not_found,
  organisation_not_approved,
  organisation_approved,
  organisation_exists,
  in_organisation,
  member_not_found,
  last_administrator,
  has_provider,
  signed_in_by_colleague,
  link_over,
  registration_rate,
  registrations_full,
  members_limit,
  links_limit,
  host_cannot_isolate,
  not_your_job,
  family_only,

  // No such thing, or not here.
  job_not_found,
  job_of_unknown_site,
  job_elsewhere,
  job_forgotten,
  job_is_copy,
  files_elsewhere,
  template_not_found,
  task_not_found,
  no_tasks,
  dependency_not_found,
  outputs_not_home,
  site_not_found,
  token_not_found,
  invitation_not_found,

  // The job's state does not allow it.
  job_ended,
  job_started,
  job_not_held,
  job_not_ended,
  job_has_no_run,
  task_in_array,
  array_never_began,
  script_gone,
  script_lost,
  inputs_lost,

  // The site's state does not allow it.
  site_itself,
  billing_operators_only,
  budget_not_found,
  budget_exists,
  budget_name_invalid,
  budget_not_yours,
  budget_closed,
  budget_required,
  budget_is_inherited,
  max_cost_nested,
  deadline_too_soon,
  reference_used,
  amount_out_of_range,
  billing_text_invalid,
  billing_limit,
  budget_lacks,
  budget_same,
  budget_not_granted,
  budget_of_organisation,
  budget_member_unknown,
  next_top_up,
  voucher_invalid,
  voucher_foreign,
  voucher_currency,
  voucher_expired,
  voucher_not_found,
  city_not_trusted,
  claim_too_large,
  bill_not_found,
  bill_other_side,
  bill_signed,
  charge_not_in_bill,
  site_alive,
  site_not_lost,
  site_is_back,
  custodian_not_found,
  agreement_missing,
  jobs_under_way,
  federation_unavailable,
  no_federation,
  in_federation,

  // Limits, and what passes.
  site_disk_full,
  site_jobs_limit,
  user_jobs_limit,
  user_accelerators_limit,
  user_rate_limit,
  tokens_limit,
  too_many_at_once,
  site_read_only,
  site_not_ready,
  site_starting,
  site_silent,
  host_silent,
  log_unreachable
};

inline constexpr std::size_t reason_count = static_cast<std::size_t>(ReasonCode::log_unreachable) + 1;

// The codes before this one are stored and sent. The others are this site's own answers, and never taken from a peer.
inline constexpr auto first_local_code = ReasonCode::queue_by_arrival;

struct Reason;

// A text, a number (times in seconds, shares from 0 to 1), or further reasons.
struct ReasonValue {
  ReasonValue(std::string_view called, std::string_view text);
  ReasonValue(std::string_view called, double number);
  template <class Number>
  requires(std::is_arithmetic_v<Number> && !std::is_same_v<Number, double>)
      ReasonValue(std::string_view called, Number number)
      : ReasonValue(called, static_cast<double>(number)) {}
  ReasonValue(std::string_view called, Duration time) : ReasonValue(called, seconds(time)) {}
  ReasonValue(std::string_view called, Reason reason);
  ReasonValue(std::string_view called, std::vector<Reason> reasons);
  // Defined where Reason is complete.
  ReasonValue(const ReasonValue& other);
  ReasonValue(ReasonValue&& other) noexcept;
  ReasonValue& operator=(const ReasonValue& other);
  ReasonValue& operator=(ReasonValue&& other) noexcept;
  ~ReasonValue();

  std::string name;
  std::variant<std::string, double, std::vector<Reason>> value;

  bool operator==(const ReasonValue& other) const;
};

struct Reason {
  Reason() = default;
  Reason(ReasonCode what, std::vector<ReasonValue> with = {}) : code(what), values(std::move(with)) {}

  // The value that holds what add() adds.
  static constexpr std::string_view also = "also";

  ReasonCode code = ReasonCode::none;
  std::vector<ReasonValue> values;

  bool empty() const { return code == ReasonCode::none; }
  const ReasonValue* find(std::string_view name) const;
  // The text of that name; empty when there is none.
  std::string_view text(std::string_view name) const;
  // The first reason of that name; empty when there is none.
  Reason within(std::string_view name) const;
  // Says `further` after this one, or instead of it when this one is empty.
  void add(Reason further);

  bool operator==(const Reason& other) const;
};

// Words that have no code.
Reason said(std::string_view text);
// For values that the API has as texts: `name` is the English sentence of `cause`, and NAME_reason is `cause` itself,
// from which other languages make theirs.
Reason quoting(Reason reason, std::string_view name, const Reason& cause);
// What is wrong with the field of this name, or with a field within it: "resources.nodes".
Reason in_field(std::string_view name, Reason why);

std::string_view to_word(ReasonCode code);  // "too_busy"
std::optional<ReasonCode> parse_reason_code(std::string_view word);

ReasonCode code_of(DeclineReason reason);
ReasonCode code_of(ReturnReason reason);

enum class Language : std::uint8_t { en, zh };

// With slots for its values, as src/types/reason_text.cpp describes them.
std::string_view sentence_of(ReasonCode code, Language language);

// The sentence, or the REASON word of a job: "policy: night: it accepts jobs only 20:00-06:00, and it is 12:00 on mon".
std::string to_text(const Reason& reason, Language language = Language::en);

// Errors that programs can act on. `text` is the reason's sentence.
Error make_error(ErrorKind kind, Reason why);
inline Error usage_error(Reason why) {
  return make_error(ErrorKind::usage, std::move(why));
}
inline Error refusal(Reason why) {
  return make_error(ErrorKind::refused, std::move(why));
}
inline Error not_found(Reason why) {
  return make_error(ErrorKind::not_found, std::move(why));
}
inline Error unreachable(Reason why) {
  return make_error(ErrorKind::unreachable, std::move(why));
}
inline Error overloaded(Reason why) {
  return make_error(ErrorKind::overloaded, std::move(why));
}
// Why it happened: `said` for an error whose text has no code.
Reason reason_of(const Error& error);

}  // namespace hansa
