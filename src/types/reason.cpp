#include "hansa/types/reason.hpp"

#include <algorithm>

#include "src/types/reason_table.hpp"

namespace hansa {
namespace {

constexpr ReasonTable words{{
    {ReasonCode::none, "none"},
    {ReasonCode::said, "said"},
    {ReasonCode::bidding, "bidding"},
    {ReasonCode::held, "held"},
    {ReasonCode::checkpoint, "checkpoint"},
    {ReasonCode::dependency, "dependency"},
    {ReasonCode::dependency_never_satisfied, "dependency_never_satisfied"},
    {ReasonCode::dependency_results, "dependency_results"},
    {ReasonCode::begin_time, "begin_time"},
    {ReasonCode::array_task_limit, "array_task_limit"},
    {ReasonCode::resources, "resources"},
    {ReasonCode::budget, "budget"},
    {ReasonCode::descendants_cost, "descendants_cost"},
    {ReasonCode::max_cost, "max_cost"},
    {ReasonCode::better_hour, "better_hour"},
    {ReasonCode::deadline_missed, "deadline_missed"},
    {ReasonCode::no_site_fits, "no_site_fits"},
    {ReasonCode::policy_of_site, "policy_of_site"},
    {ReasonCode::staging_in, "staging_in"},
    {ReasonCode::staging_out, "staging_out"},
    {ReasonCode::cancelling, "cancelling"},
    {ReasonCode::awaiting_host, "awaiting_host"},
    {ReasonCode::awaiting_origin, "awaiting_origin"},
    {ReasonCode::awaiting_backend, "awaiting_backend"},
    {ReasonCode::tasks, "tasks"},
    {ReasonCode::results_in_conflict, "results_in_conflict"},
    {ReasonCode::results_missing, "results_missing"},
    {ReasonCode::maintenance, "maintenance"},
    {ReasonCode::files_port_closed, "files_port_closed"},
    {ReasonCode::restored, "restored"},
    {ReasonCode::may_have_run, "may_have_run"},
    {ReasonCode::batch_system, "batch_system"},
    {ReasonCode::never_fits, "never_fits"},
    {ReasonCode::too_busy, "too_busy"},
    {ReasonCode::policy, "policy"},
    {ReasonCode::draining, "draining"},
    {ReasonCode::disk_full, "disk_full"},
    {ReasonCode::isolated, "isolated"},
    {ReasonCode::overloaded, "overloaded"},
    {ReasonCode::no_lease, "no_lease"},
    {ReasonCode::lacks_label, "lacks_label"},
    {ReasonCode::slow_down, "slow_down"},
    {ReasonCode::no_backend, "no_backend"},
    {ReasonCode::lacks_dataset, "lacks_dataset"},
    {ReasonCode::drained, "drained"},
    {ReasonCode::staging_failed, "staging_failed"},
    {ReasonCode::start_failed, "start_failed"},
    {ReasonCode::lease_out, "lease_out"},
    {ReasonCode::claim_lost, "claim_lost"},
    {ReasonCode::operator_order, "operator_order"},
    {ReasonCode::refused, "refused"},
    {ReasonCode::returned, "returned"},
    {ReasonCode::taken_back, "taken_back"},
    {ReasonCode::preempted, "preempted"},
    {ReasonCode::node_failed, "node_failed"},
    {ReasonCode::lease_over, "lease_over"},
    {ReasonCode::award_unanswered, "award_unanswered"},
    {ReasonCode::run_again, "run_again"},
    {ReasonCode::held_by_user, "held_by_user"},
    {ReasonCode::host_suspect, "host_suspect"},
    {ReasonCode::host_lost_store, "host_lost_store"},
    {ReasonCode::run_lost, "run_lost"},
    {ReasonCode::host_given_up, "host_given_up"},
    {ReasonCode::checkpoint_lost, "checkpoint_lost"},
    {ReasonCode::checkpoint_unusable, "checkpoint_unusable"},
    {ReasonCode::cancelled, "cancelled"},
    {ReasonCode::tasks_split, "tasks_split"},
    {ReasonCode::folder_not_read, "folder_not_read"},
    {ReasonCode::ran_since_copy, "ran_since_copy"},
    {ReasonCode::exit_code, "exit_code"},
    {ReasonCode::ended_by_signal, "ended_by_signal"},
    {ReasonCode::time_limit, "time_limit"},
    {ReasonCode::out_of_memory, "out_of_memory"},
    {ReasonCode::memory_shortage, "memory_shortage"},
    {ReasonCode::lease_over_here, "lease_over_here"},
    {ReasonCode::lease_over_before_start, "lease_over_before_start"},
    {ReasonCode::stopped_before_start, "stopped_before_start"},
    {ReasonCode::requeued, "requeued"},
    {ReasonCode::stopped_by_hand, "stopped_by_hand"},
    {ReasonCode::cancelled_by_operator, "cancelled_by_operator"},
    {ReasonCode::disk_limit, "disk_limit"},
    {ReasonCode::returned_to_origin, "returned_to_origin"},
    {ReasonCode::cannot_execute, "cannot_execute"},
    {ReasonCode::wrapper_terminated, "wrapper_terminated"},
    {ReasonCode::wrapper_killed, "wrapper_killed"},
    {ReasonCode::result_lost, "result_lost"},
    {ReasonCode::machine_restarted, "machine_restarted"},
    {ReasonCode::folder_not_entered, "folder_not_entered"},
    {ReasonCode::start_revoked, "start_revoked"},
    {ReasonCode::start_not_claimed, "start_not_claimed"},
    {ReasonCode::sbatch_refused, "sbatch_refused"},
    {ReasonCode::slurm_ended_before_start, "slurm_ended_before_start"},
    {ReasonCode::slurm_cancelled, "slurm_cancelled"},
    {ReasonCode::slurm_restarted, "slurm_restarted"},
    {ReasonCode::slurm_preempted, "slurm_preempted"},
    {ReasonCode::slurm_node_failed, "slurm_node_failed"},
    {ReasonCode::slurm_killed_wrapper, "slurm_killed_wrapper"},
    {ReasonCode::slurm_forgot, "slurm_forgot"},
    {ReasonCode::excluded, "excluded"},
    {ReasonCode::not_named, "not_named"},
    {ReasonCode::outside_region, "outside_region"},
    {ReasonCode::without_region, "without_region"},
    {ReasonCode::too_far, "too_far"},
    {ReasonCode::distance_unknown, "distance_unknown"},
    {ReasonCode::label_missing, "label_missing"},
    {ReasonCode::host_cannot_merge, "host_cannot_merge"},
    {ReasonCode::host_cannot_mount, "host_cannot_mount"},
    {ReasonCode::host_lacks_software, "host_lacks_software"},
    {ReasonCode::other_architecture, "other_architecture"},
    {ReasonCode::needs_its_home, "needs_its_home"},
    {ReasonCode::dataset_missing, "dataset_missing"},
    {ReasonCode::pool_only_by_name, "pool_only_by_name"},
    {ReasonCode::no_pool_fits, "no_pool_fits"},
    {ReasonCode::kept_here, "kept_here"},
    {ReasonCode::not_alive, "not_alive"},
    {ReasonCode::not_connected, "not_connected"},
    {ReasonCode::site_draining, "site_draining"},
    {ReasonCode::asked_to_wait, "asked_to_wait"},
    {ReasonCode::failed_lately, "failed_lately"},
    {ReasonCode::failed_this_job, "failed_this_job"},
    {ReasonCode::waits_there, "waits_there"},
    {ReasonCode::no_gain_expected, "no_gain_expected"},
    {ReasonCode::others_better, "others_better"},
    {ReasonCode::no_answer, "no_answer"},
    {ReasonCode::closed_early, "closed_early"},
    {ReasonCode::bid_not_covered, "bid_not_covered"},
    {ReasonCode::bid_above_run_cost, "bid_above_run_cost"},
    {ReasonCode::bid_above_max_cost, "bid_above_max_cost"},
    {ReasonCode::other_currency, "other_currency"},
    {ReasonCode::terms_unsound, "terms_unsound"},
    {ReasonCode::bid_expired, "bid_expired"},
    {ReasonCode::against_here, "against_here"},
    {ReasonCode::against_site, "against_site"},
    {ReasonCode::pools_unknown, "pools_unknown"},
    {ReasonCode::site_unknown, "site_unknown"},
    {ReasonCode::no_other_site, "no_other_site"},
    {ReasonCode::no_other_site_yet, "no_other_site_yet"},
    {ReasonCode::no_site_can, "no_site_can"},
    {ReasonCode::no_usable_bid, "no_usable_bid"},
    {ReasonCode::starts_there, "starts_there"},
    {ReasonCode::sooner_than_here, "sooner_than_here"},
    {ReasonCode::cheapest_offer, "cheapest_offer"},
    {ReasonCode::greenest_offer, "greenest_offer"},
    {ReasonCode::co2_unknown, "co2_unknown"},
    {ReasonCode::earliest_offer, "earliest_offer"},
    {ReasonCode::sooner_than_there, "sooner_than_there"},
    {ReasonCode::gains_little_here, "gains_little_here"},
    {ReasonCode::gains_little_there, "gains_little_there"},
    {ReasonCode::runs_here, "runs_here"},
    {ReasonCode::starts_here_soon, "starts_here_soon"},
    {ReasonCode::asks_nobody, "asks_nobody"},
    {ReasonCode::nobody_to_ask, "nobody_to_ask"},
    {ReasonCode::nobody_better, "nobody_better"},
    {ReasonCode::accepted_by_rule, "accepted_by_rule"},
    {ReasonCode::declined_by_rule, "declined_by_rule"},
    {ReasonCode::guests_accepted, "guests_accepted"},
    {ReasonCode::guests_declined, "guests_declined"},
    {ReasonCode::too_many_accelerators, "too_many_accelerators"},
    {ReasonCode::too_many_nodes, "too_many_nodes"},
    {ReasonCode::too_long, "too_long"},
    {ReasonCode::outside_hours, "outside_hours"},
    {ReasonCode::share_of_guests, "share_of_guests"},
    {ReasonCode::share_of_site, "share_of_site"},
    {ReasonCode::may_leave, "may_leave"},
    {ReasonCode::may_not_leave, "may_not_leave"},
    {ReasonCode::others_may_leave, "others_may_leave"},
    {ReasonCode::no_rule_lets_leave, "no_rule_lets_leave"},
    {ReasonCode::pool_does_not_fit, "pool_does_not_fit"},
    {ReasonCode::file_not_made, "file_not_made"},
    {ReasonCode::file_too_large, "file_too_large"},
    {ReasonCode::too_many_files, "too_many_files"},
    {ReasonCode::file_list_full, "file_list_full"},
    {ReasonCode::file_unreadable, "file_unreadable"},
    {ReasonCode::folder_unreadable, "folder_unreadable"},
    {ReasonCode::file_changed, "file_changed"},
    {ReasonCode::file_name_refused, "file_name_refused"},
    {ReasonCode::file_kind_refused, "file_kind_refused"},
    {ReasonCode::file_name_reserved, "file_name_reserved"},
    {ReasonCode::link_leaves_folder, "link_leaves_folder"},
    {ReasonCode::file_of_run_given_up, "file_of_run_given_up"},
    {ReasonCode::file_behind_link, "file_behind_link"},
    {ReasonCode::file_of_another_user, "file_of_another_user"},
    {ReasonCode::file_refused, "file_refused"},
    {ReasonCode::file_not_stored, "file_not_stored"},
    {ReasonCode::file_not_written, "file_not_written"},
    {ReasonCode::file_conflict, "file_conflict"},
    {ReasonCode::conflict_deleted_at_home, "conflict_deleted_at_home"},
    {ReasonCode::conflict_open, "conflict_open"},
    {ReasonCode::conflict_not_replaced, "conflict_not_replaced"},
    {ReasonCode::conflict_not_deleted, "conflict_not_deleted"},
    {ReasonCode::deletion_withheld, "deletion_withheld"},
    {ReasonCode::group_incomplete, "group_incomplete"},
    {ReasonCode::file_not_deleted, "file_not_deleted"},
    {ReasonCode::folder_gone, "folder_gone"},
    {ReasonCode::file_lost, "file_lost"},
    {ReasonCode::disk_limit_of_site, "disk_limit_of_site"},
    {ReasonCode::ended_by_unnamed_signal, "ended_by_unnamed_signal"},
    {ReasonCode::script_or_interpreter, "script_or_interpreter"},
    {ReasonCode::output_unmatched, "output_unmatched"},
    {ReasonCode::and_more, "and_more"},
    {ReasonCode::home_returned, "home_returned"},
    {ReasonCode::failed_in_copy, "failed_in_copy"},
    {ReasonCode::results_deleted, "results_deleted"},
    {ReasonCode::inputs_not_in_backup, "inputs_not_in_backup"},
    {ReasonCode::nothing_to_start, "nothing_to_start"},
    {ReasonCode::payload_unreadable, "payload_unreadable"},
    {ReasonCode::workdir_outside, "workdir_outside"},
    {ReasonCode::checkpoint_outside, "checkpoint_outside"},
    {ReasonCode::workdir_not_created, "workdir_not_created"},
    {ReasonCode::checkpoint_not_created, "checkpoint_not_created"},
    {ReasonCode::run_folder_not_created, "run_folder_not_created"},
    {ReasonCode::run_file_not_written, "run_file_not_written"},
    {ReasonCode::runs_unreachable, "runs_unreachable"},
    {ReasonCode::wrapper_missing, "wrapper_missing"},
    {ReasonCode::guest_not_mapped, "guest_not_mapped"},
    {ReasonCode::account_unknown, "account_unknown"},
    {ReasonCode::account_is_root, "account_is_root"},
    {ReasonCode::account_needs_root, "account_needs_root"},
    {ReasonCode::no_partition, "no_partition"},
    {ReasonCode::scope_refused, "scope_refused"},
    {ReasonCode::cgroup_not_entered, "cgroup_not_entered"},
    {ReasonCode::cgroup_not_enabled, "cgroup_not_enabled"},
    {ReasonCode::cgroup_not_created, "cgroup_not_created"},
    {ReasonCode::cgroup_limit_not_set, "cgroup_limit_not_set"},
    {ReasonCode::tmp_not_created, "tmp_not_created"},
    {ReasonCode::home_not_created, "home_not_created"},
    {ReasonCode::folder_not_given, "folder_not_given"},
    {ReasonCode::script_not_given, "script_not_given"},
    {ReasonCode::files_not_given, "files_not_given"},
    {ReasonCode::streams_not_opened, "streams_not_opened"},
    {ReasonCode::process_not_created, "process_not_created"},
    {ReasonCode::group_not_created, "group_not_created"},
    {ReasonCode::job_cgroup_not_entered, "job_cgroup_not_entered"},
    {ReasonCode::streams_not_connected, "streams_not_connected"},
    {ReasonCode::workdir_not_entered, "workdir_not_entered"},
    {ReasonCode::user_not_switched, "user_not_switched"},
    {ReasonCode::root_not_dropped, "root_not_dropped"},
    {ReasonCode::wrapper_not_bound, "wrapper_not_bound"},
    {ReasonCode::namespace_not_created, "namespace_not_created"},
    {ReasonCode::user_not_mapped, "user_not_mapped"},
    {ReasonCode::mounts_not_separated, "mounts_not_separated"},
    {ReasonCode::own_files_not_opened, "own_files_not_opened"},
    {ReasonCode::site_files_not_hidden, "site_files_not_hidden"},
    {ReasonCode::mount_points_not_created, "mount_points_not_created"},
    {ReasonCode::own_files_not_mounted, "own_files_not_mounted"},
    {ReasonCode::mount_refused, "mount_refused"},
    {ReasonCode::image_not_entered, "image_not_entered"},
    {ReasonCode::image_lacks_program, "image_lacks_program"},
    {ReasonCode::isolation_failed, "isolation_failed"},
    {ReasonCode::credit_limit, "credit_limit"},
    {ReasonCode::network_not_available, "network_not_available"},
    {ReasonCode::covers_not_read_only, "covers_not_read_only"},
    {ReasonCode::path_not_read, "path_not_read"},
    {ReasonCode::path_not_written, "path_not_written"},
    {ReasonCode::path_not_created, "path_not_created"},
    {ReasonCode::path_not_replaced, "path_not_replaced"},
    {ReasonCode::path_not_synced, "path_not_synced"},
    {ReasonCode::name_not_synced, "name_not_synced"},
    {ReasonCode::owner_not_changed, "owner_not_changed"},
    {ReasonCode::mode_not_set, "mode_not_set"},
    {ReasonCode::link_not_created, "link_not_created"},
    {ReasonCode::folder_not_created, "folder_not_created"},
    {ReasonCode::folder_not_opened, "folder_not_opened"},
    {ReasonCode::path_not_entered, "path_not_entered"},
    {ReasonCode::free_some_space, "free_some_space"},
    {ReasonCode::images_not_run, "images_not_run"},
    {ReasonCode::pool_needs_image, "pool_needs_image"},
    {ReasonCode::image_needs_registry, "image_needs_registry"},
    {ReasonCode::image_origin_declined, "image_origin_declined"},
    {ReasonCode::image_repository_declined, "image_repository_declined"},
    {ReasonCode::image_too_large, "image_too_large"},
    {ReasonCode::image_unpacks_too_large, "image_unpacks_too_large"},
    {ReasonCode::image_too_many_files, "image_too_many_files"},
    {ReasonCode::image_too_deep, "image_too_deep"},
    {ReasonCode::image_unpacks_too_long, "image_unpacks_too_long"},
    {ReasonCode::image_not_unpacked, "image_not_unpacked"},
    {ReasonCode::image_malformed, "image_malformed"},
    {ReasonCode::image_tool_missing, "image_tool_missing"},
    {ReasonCode::image_interrupted, "image_interrupted"},
    {ReasonCode::about_file, "about_file"},
    {ReasonCode::file_no_room, "file_no_room"},
    {ReasonCode::file_stayed, "file_stayed"},
    {ReasonCode::file_not_in_backup, "file_not_in_backup"},
    {ReasonCode::file_was_away, "file_was_away"},
    {ReasonCode::file_is_secret, "file_is_secret"},
    {ReasonCode::file_runs_by_itself, "file_runs_by_itself"},
    {ReasonCode::git_settings_left_out, "git_settings_left_out"},
    {ReasonCode::file_not_regular, "file_not_regular"},
    {ReasonCode::file_in_broken_checkpoint, "file_in_broken_checkpoint"},
    {ReasonCode::kind_pipe, "kind_pipe"},
    {ReasonCode::kind_socket, "kind_socket"},
    {ReasonCode::kind_device, "kind_device"},
    {ReasonCode::kind_other, "kind_other"},
    {ReasonCode::name_empty, "name_empty"},
    {ReasonCode::name_too_long, "name_too_long"},
    {ReasonCode::name_absolute, "name_absolute"},
    {ReasonCode::name_holds_nul, "name_holds_nul"},
    {ReasonCode::name_not_unicode, "name_not_unicode"},
    {ReasonCode::name_part_empty, "name_part_empty"},
    {ReasonCode::name_part_dots, "name_part_dots"},
    {ReasonCode::name_part_too_long, "name_part_too_long"},
    {ReasonCode::pattern_unusable, "pattern_unusable"},
    {ReasonCode::entry_refused, "entry_refused"},
    {ReasonCode::entry_reserved, "entry_reserved"},
    {ReasonCode::entry_with_content, "entry_with_content"},
    {ReasonCode::entry_with_target, "entry_with_target"},
    {ReasonCode::entry_size_wrong, "entry_size_wrong"},
    {ReasonCode::entry_kind_unknown, "entry_kind_unknown"},
    {ReasonCode::entry_below_file, "entry_below_file"},
    {ReasonCode::entry_leaves_folder, "entry_leaves_folder"},
    {ReasonCode::entry_named_twice, "entry_named_twice"},
    {ReasonCode::too_many_links, "too_many_links"},
    {ReasonCode::bundle_too_many_entries, "bundle_too_many_entries"},
    {ReasonCode::bundle_too_large, "bundle_too_large"},
    {ReasonCode::folder_too_full, "folder_too_full"},
    {ReasonCode::too_many_selected, "too_many_selected"},
    {ReasonCode::or_leave_some_out, "or_leave_some_out"},
    {ReasonCode::make_it_readable, "make_it_readable"},
    {ReasonCode::inputs_too_large, "inputs_too_large"},
    {ReasonCode::folder_list_too_long, "folder_list_too_long"},
    {ReasonCode::helper_lost, "helper_lost"},
    {ReasonCode::helper_not_user, "helper_not_user"},
    {ReasonCode::chunk_not_provided, "chunk_not_provided"},
    {ReasonCode::chunk_not_of_run, "chunk_not_of_run"},
    {ReasonCode::chunk_damaged, "chunk_damaged"},
    {ReasonCode::chunk_missing, "chunk_missing"},
    {ReasonCode::chunk_lost_again, "chunk_lost_again"},
    {ReasonCode::chunks_missing, "chunks_missing"},
    {ReasonCode::volume_invalid, "volume_invalid"},
    {ReasonCode::volume_not_stored, "volume_not_stored"},
    {ReasonCode::volume_too_large, "volume_too_large"},
    {ReasonCode::volume_too_many_files, "volume_too_many_files"},
    {ReasonCode::volume_cache_full, "volume_cache_full"},
    {ReasonCode::volume_not_taken, "volume_not_taken"},
    {ReasonCode::volume_above_policy, "volume_above_policy"},
    {ReasonCode::chunk_store_full, "chunk_store_full"},
    {ReasonCode::result_list_damaged, "result_list_damaged"},
    {ReasonCode::part_damaged, "part_damaged"},
    {ReasonCode::part_gone, "part_gone"},
    {ReasonCode::checkpoint_empty, "checkpoint_empty"},
    {ReasonCode::checkpoint_not_entered, "checkpoint_not_entered"},
    {ReasonCode::checkpoint_changed, "checkpoint_changed"},
    {ReasonCode::checkpoint_too_full, "checkpoint_too_full"},
    {ReasonCode::checkpoint_too_many_files, "checkpoint_too_many_files"},
    {ReasonCode::checkpoint_list_too_long, "checkpoint_list_too_long"},
    {ReasonCode::checkpoint_list_malformed, "checkpoint_list_malformed"},
    {ReasonCode::checkpoint_not_written, "checkpoint_not_written"},
    {ReasonCode::checkpoint_no_room, "checkpoint_no_room"},
    {ReasonCode::partition_closed, "partition_closed"},
    {ReasonCode::queue_by_arrival, "queue_by_arrival"},
    {ReasonCode::queue_short_first, "queue_short_first"},
    {ReasonCode::queue_protected, "queue_protected"},
    {ReasonCode::queue_brief, "queue_brief"},
    {ReasonCode::queue_within_share, "queue_within_share"},
    {ReasonCode::queue_has_turn, "queue_has_turn"},
    {ReasonCode::queue_gives_way, "queue_gives_way"},
    {ReasonCode::estimate_by_limits, "estimate_by_limits"},
    {ReasonCode::estimate_by_history, "estimate_by_history"},
    {ReasonCode::next_queued, "next_queued"},
    {ReasonCode::next_release, "next_release"},
    {ReasonCode::next_checkpoint, "next_checkpoint"},
    {ReasonCode::next_files_home, "next_files_home"},
    {ReasonCode::next_dependency, "next_dependency"},
    {ReasonCode::next_results, "next_results"},
    {ReasonCode::next_never, "next_never"},
    {ReasonCode::next_begin, "next_begin"},
    {ReasonCode::next_soonest, "next_soonest"},
    {ReasonCode::next_tasks, "next_tasks"},
    {ReasonCode::next_cancelled, "next_cancelled"},
    {ReasonCode::next_moves, "next_moves"},
    {ReasonCode::next_overdue, "next_overdue"},
    {ReasonCode::next_confirmed, "next_confirmed"},
    {ReasonCode::next_cancelled_if_heard, "next_cancelled_if_heard"},
    {ReasonCode::next_if_heard, "next_if_heard"},
    {ReasonCode::next_lease_over, "next_lease_over"},
    {ReasonCode::next_run_given_up, "next_run_given_up"},
    {ReasonCode::next_custodian, "next_custodian"},
    {ReasonCode::next_agreement, "next_agreement"},
    {ReasonCode::next_origin_back, "next_origin_back"},
    {ReasonCode::next_result_kept, "next_result_kept"},
    {ReasonCode::next_budget, "next_budget"},
    {ReasonCode::next_descendants_cost, "next_descendants_cost"},
    {ReasonCode::next_run_cost, "next_run_cost"},
    {ReasonCode::next_max_cost, "next_max_cost"},
    {ReasonCode::next_better_hour, "next_better_hour"},
    {ReasonCode::deadline_at_risk, "deadline_at_risk"},
    {ReasonCode::next_shorter_time, "next_shorter_time"},
    {ReasonCode::next_restored, "next_restored"},
    {ReasonCode::next_may_have_run, "next_may_have_run"},
    {ReasonCode::next_maintenance, "next_maintenance"},
    {ReasonCode::next_maintenance_open, "next_maintenance_open"},
    {ReasonCode::next_files_port, "next_files_port"},
    {ReasonCode::next_files_address, "next_files_address"},
    {ReasonCode::next_batch_system, "next_batch_system"},
    {ReasonCode::next_pool_opens, "next_pool_opens"},
    {ReasonCode::next_backend_answers, "next_backend_answers"},
    {ReasonCode::no_site_reached, "no_site_reached"},
    {ReasonCode::gap_view, "gap_view"},
    {ReasonCode::gap_processes, "gap_processes"},
    {ReasonCode::gap_ipc, "gap_ipc"},
    {ReasonCode::gap_cgroups, "gap_cgroups"},
    {ReasonCode::gap_sockets, "gap_sockets"},
    {ReasonCode::gap_network, "gap_network"},
    {ReasonCode::gap_outbound, "gap_outbound"},
    {ReasonCode::gap_logout, "gap_logout"},
    {ReasonCode::gap_slurm, "gap_slurm"},
    {ReasonCode::member_failed, "member_failed"},
    {ReasonCode::charges_forked, "charges_forked"},
    {ReasonCode::charges_awaited, "charges_awaited"},
    {ReasonCode::budget_low, "budget_low"},
    {ReasonCode::account_not_a_budget, "account_not_a_budget"},
    {ReasonCode::jobs_lack_memory, "jobs_lack_memory"},
    {ReasonCode::trial_running, "trial_running"},
    {ReasonCode::trial_failed, "trial_failed"},
    {ReasonCode::trial_incomplete, "trial_incomplete"},
    {ReasonCode::next_trial_passes, "next_trial_passes"},
    {ReasonCode::root_squashed, "root_squashed"},
    {ReasonCode::no_files_travel, "no_files_travel"},
    {ReasonCode::no_files_address, "no_files_address"},
    {ReasonCode::membership_expires, "membership_expires"},
    {ReasonCode::audit_not_written, "audit_not_written"},
    {ReasonCode::audit_lines_missing, "audit_lines_missing"},
    {ReasonCode::body_too_large, "body_too_large"},
    {ReasonCode::not_json, "not_json"},
    {ReasonCode::socket_not_for_jobs, "socket_not_for_jobs"},
    {ReasonCode::image_name_wrong, "image_name_wrong"},
    {ReasonCode::image_not_fetched, "image_not_fetched"},
    {ReasonCode::image_registry_silent, "image_registry_silent"},
    {ReasonCode::image_no_platform, "image_no_platform"},
    {ReasonCode::image_registry_not_listed, "image_registry_not_listed"},
    {ReasonCode::image_being_fetched, "image_being_fetched"},
    {ReasonCode::jobs_per_request, "jobs_per_request"},
    {ReasonCode::in_job, "in_job"},
    {ReasonCode::wrong_field, "wrong_field"},
    {ReasonCode::unknown_field, "unknown_field"},
    {ReasonCode::must_be_text, "must_be_text"},
    {ReasonCode::must_be_shorter, "must_be_shorter"},
    {ReasonCode::must_be_plain, "must_be_plain"},
    {ReasonCode::must_not_be_option, "must_not_be_option"},
    {ReasonCode::must_be_flag, "must_be_flag"},
    {ReasonCode::must_be_count, "must_be_count"},
    {ReasonCode::must_be_amount, "must_be_amount"},
    {ReasonCode::must_be_between, "must_be_between"},
    {ReasonCode::must_be_money, "must_be_money"},
    {ReasonCode::must_be_public_key, "must_be_public_key"},
    {ReasonCode::must_be_month, "must_be_month"},
    {ReasonCode::must_be_positive, "must_be_positive"},
    {ReasonCode::must_be_list, "must_be_list"},
    {ReasonCode::must_have_fewer, "must_have_fewer"},
    {ReasonCode::must_be_object, "must_be_object"},
    {ReasonCode::must_be_one_of, "must_be_one_of"},
    {ReasonCode::must_be_given, "must_be_given"},
    {ReasonCode::wrong_site_name, "wrong_site_name"},
    {ReasonCode::wrong_job_name, "wrong_job_name"},
    {ReasonCode::wrong_hash, "wrong_hash"},
    {ReasonCode::nothing_to_run, "nothing_to_run"},
    {ReasonCode::no_resources, "no_resources"},
    {ReasonCode::script_too_large, "script_too_large"},
    {ReasonCode::job_too_large, "job_too_large"},
    {ReasonCode::volume_path_invalid, "volume_path_invalid"},
    {ReasonCode::volume_file_invalid, "volume_file_invalid"},
    {ReasonCode::volume_quota, "volume_quota"},
    {ReasonCode::volume_disk_full, "volume_disk_full"},
    {ReasonCode::volume_not_of_job, "volume_not_of_job"},
    {ReasonCode::dataset_name_invalid, "dataset_name_invalid"},
    {ReasonCode::dataset_not_found, "dataset_not_found"},
    {ReasonCode::dataset_declared, "dataset_declared"},
    {ReasonCode::dataset_shadowed, "dataset_shadowed"},
    {ReasonCode::dataset_without_files, "dataset_without_files"},
    {ReasonCode::dataset_may_not_go, "dataset_may_not_go"},
    {ReasonCode::dataset_twice, "dataset_twice"},
    {ReasonCode::dataset_copy_failed, "dataset_copy_failed"},
    {ReasonCode::dataset_copy_silent, "dataset_copy_silent"},
    {ReasonCode::datasets_limit, "datasets_limit"},
    {ReasonCode::inputs_not_uploaded, "inputs_not_uploaded"},
    {ReasonCode::token_needed, "token_needed"},
    {ReasonCode::token_unknown, "token_unknown"},
    {ReasonCode::token_expired, "token_expired"},
    {ReasonCode::session_over, "session_over"},
    {ReasonCode::sign_in_over, "sign_in_over"},
    {ReasonCode::sign_in_declined, "sign_in_declined"},
    {ReasonCode::no_provider, "no_provider"},
    {ReasonCode::provider_silent, "provider_silent"},
    {ReasonCode::provider_failed, "provider_failed"},
    {ReasonCode::token_outlives_maker, "token_outlives_maker"},
    {ReasonCode::provider_first, "provider_first"},
    {ReasonCode::own_token_over, "own_token_over"},
    {ReasonCode::host_unknown, "host_unknown"},
    {ReasonCode::token_reads_only, "token_reads_only"},
    {ReasonCode::operators_only, "operators_only"},
    {ReasonCode::operators_are, "operators_are"},
    {ReasonCode::platform_off, "platform_off"},
    {ReasonCode::not_for_organisations, "not_for_organisations"},
    {ReasonCode::platform_people_only, "platform_people_only"},
    {ReasonCode::administrators_only, "administrators_only"},
    {ReasonCode::organisation_needed, "organisation_needed"},
    {ReasonCode::organisation_suspended, "organisation_suspended"},
    {ReasonCode::organisation_not_found, "organisation_not_found"},
    {ReasonCode::organisation_not_approved, "organisation_not_approved"},
    {ReasonCode::organisation_approved, "organisation_approved"},
    {ReasonCode::organisation_exists, "organisation_exists"},
    {ReasonCode::in_organisation, "in_organisation"},
    {ReasonCode::member_not_found, "member_not_found"},
    {ReasonCode::last_administrator, "last_administrator"},
    {ReasonCode::has_provider, "has_provider"},
    {ReasonCode::signed_in_by_colleague, "signed_in_by_colleague"},
    {ReasonCode::link_over, "link_over"},
    {ReasonCode::registration_rate, "registration_rate"},
    {ReasonCode::registrations_full, "registrations_full"},
    {ReasonCode::members_limit, "members_limit"},
    {ReasonCode::links_limit, "links_limit"},
    {ReasonCode::host_cannot_isolate, "host_cannot_isolate"},
    {ReasonCode::not_your_job, "not_your_job"},
    {ReasonCode::family_only, "family_only"},
    {ReasonCode::job_not_found, "job_not_found"},
    {ReasonCode::job_of_unknown_site, "job_of_unknown_site"},
    {ReasonCode::job_elsewhere, "job_elsewhere"},
    {ReasonCode::job_forgotten, "job_forgotten"},
    {ReasonCode::job_is_copy, "job_is_copy"},
    {ReasonCode::files_elsewhere, "files_elsewhere"},
    {ReasonCode::template_not_found, "template_not_found"},
    {ReasonCode::task_not_found, "task_not_found"},
    {ReasonCode::no_tasks, "no_tasks"},
    {ReasonCode::dependency_not_found, "dependency_not_found"},
    {ReasonCode::outputs_not_home, "outputs_not_home"},
    {ReasonCode::site_not_found, "site_not_found"},
    {ReasonCode::token_not_found, "token_not_found"},
    {ReasonCode::invitation_not_found, "invitation_not_found"},
    {ReasonCode::job_ended, "job_ended"},
    {ReasonCode::job_started, "job_started"},
    {ReasonCode::job_not_held, "job_not_held"},
    {ReasonCode::job_not_ended, "job_not_ended"},
    {ReasonCode::job_has_no_run, "job_has_no_run"},
    {ReasonCode::task_in_array, "task_in_array"},
    {ReasonCode::array_never_began, "array_never_began"},
    {ReasonCode::script_gone, "script_gone"},
    {ReasonCode::script_lost, "script_lost"},
    {ReasonCode::inputs_lost, "inputs_lost"},
    {ReasonCode::site_itself, "site_itself"},
    {ReasonCode::billing_operators_only, "billing_operators_only"},
    {ReasonCode::budget_not_found, "budget_not_found"},
    {ReasonCode::budget_exists, "budget_exists"},
    {ReasonCode::budget_name_invalid, "budget_name_invalid"},
    {ReasonCode::budget_not_yours, "budget_not_yours"},
    {ReasonCode::budget_closed, "budget_closed"},
    {ReasonCode::budget_required, "budget_required"},
    {ReasonCode::budget_is_inherited, "budget_is_inherited"},
    {ReasonCode::max_cost_nested, "max_cost_nested"},
    {ReasonCode::deadline_too_soon, "deadline_too_soon"},
    {ReasonCode::reference_used, "reference_used"},
    {ReasonCode::amount_out_of_range, "amount_out_of_range"},
    {ReasonCode::billing_text_invalid, "billing_text_invalid"},
    {ReasonCode::billing_limit, "billing_limit"},
    {ReasonCode::budget_lacks, "budget_lacks"},
    {ReasonCode::budget_same, "budget_same"},
    {ReasonCode::budget_not_granted, "budget_not_granted"},
    {ReasonCode::budget_of_organisation, "budget_of_organisation"},
    {ReasonCode::budget_member_unknown, "budget_member_unknown"},
    {ReasonCode::next_top_up, "next_top_up"},
    {ReasonCode::voucher_invalid, "voucher_invalid"},
    {ReasonCode::voucher_foreign, "voucher_foreign"},
    {ReasonCode::voucher_currency, "voucher_currency"},
    {ReasonCode::voucher_expired, "voucher_expired"},
    {ReasonCode::voucher_not_found, "voucher_not_found"},
    {ReasonCode::city_not_trusted, "city_not_trusted"},
    {ReasonCode::claim_too_large, "claim_too_large"},
    {ReasonCode::bill_not_found, "bill_not_found"},
    {ReasonCode::bill_other_side, "bill_other_side"},
    {ReasonCode::bill_signed, "bill_signed"},
    {ReasonCode::charge_not_in_bill, "charge_not_in_bill"},
    {ReasonCode::site_alive, "site_alive"},
    {ReasonCode::site_not_lost, "site_not_lost"},
    {ReasonCode::site_is_back, "site_is_back"},
    {ReasonCode::custodian_not_found, "custodian_not_found"},
    {ReasonCode::agreement_missing, "agreement_missing"},
    {ReasonCode::jobs_under_way, "jobs_under_way"},
    {ReasonCode::federation_unavailable, "federation_unavailable"},
    {ReasonCode::no_federation, "no_federation"},
    {ReasonCode::in_federation, "in_federation"},
    {ReasonCode::site_disk_full, "site_disk_full"},
    {ReasonCode::site_jobs_limit, "site_jobs_limit"},
    {ReasonCode::user_jobs_limit, "user_jobs_limit"},
    {ReasonCode::user_accelerators_limit, "user_accelerators_limit"},
    {ReasonCode::user_rate_limit, "user_rate_limit"},
    {ReasonCode::tokens_limit, "tokens_limit"},
    {ReasonCode::too_many_at_once, "too_many_at_once"},
    {ReasonCode::site_read_only, "site_read_only"},
    {ReasonCode::site_not_ready, "site_not_ready"},
    {ReasonCode::site_starting, "site_starting"},
    {ReasonCode::site_silent, "site_silent"},
    {ReasonCode::host_silent, "host_silent"},
    {ReasonCode::log_unreachable, "log_unreachable"},
}};
static_assert(is_complete(words));

}  // namespace

ReasonValue::ReasonValue(std::string_view called, std::string_view text) : name(called), value(std::string(text)) {}
ReasonValue::ReasonValue(std::string_view called, double number) : name(called), value(number) {}
ReasonValue::ReasonValue(std::string_view called, Reason reason)
    : name(called), value(std::vector<Reason>{std::move(reason)}) {}
ReasonValue::ReasonValue(std::string_view called, std::vector<Reason> reasons)
    : name(called), value(std::move(reasons)) {}

ReasonValue::ReasonValue(const ReasonValue& other) = default;
ReasonValue::ReasonValue(ReasonValue&& other) noexcept = default;
ReasonValue& ReasonValue::operator=(const ReasonValue& other) = default;
ReasonValue& ReasonValue::operator=(ReasonValue&& other) noexcept = default;
ReasonValue::~ReasonValue() = default;

bool ReasonValue::operator==(const ReasonValue& other) const {
  return name == other.name && value == other.value;
}

bool Reason::operator==(const Reason& other) const {
  return code == other.code && values == other.values;
}

const ReasonValue* Reason::find(std::string_view name) const {
  const auto found = std::find_if(values.begin(), values.end(), [&](const ReasonValue& v) { return v.name == name; });
  return found == values.end() ? nullptr : &*found;
}

std::string_view Reason::text(std::string_view name) const {
  const auto* found = find(name);
  const auto* text = found ? std::get_if<std::string>(&found->value) : nullptr;
  return text ? std::string_view(*text) : std::string_view();
}

Reason Reason::within(std::string_view name) const {
  const auto* found = find(name);
  const auto* reasons = found ? std::get_if<std::vector<Reason>>(&found->value) : nullptr;
  return reasons && !reasons->empty() ? reasons->front() : Reason();
}

void Reason::add(Reason further) {
  if (further.empty()) return;
  if (empty()) {
    *this = std::move(further);
    return;
  }
  if (!find(also)) values.emplace_back(also, std::vector<Reason>{});
  const auto list = std::find_if(values.begin(), values.end(), [](const ReasonValue& v) { return v.name == also; });
  std::get<std::vector<Reason>>(list->value).push_back(std::move(further));
}

Reason said(std::string_view text) {
  return {ReasonCode::said, {{"text", text}}};
}

Reason quoting(Reason reason, std::string_view name, const Reason& cause) {
  reason.values.emplace_back(name, to_text(cause));
  if (cause.code != ReasonCode::said) reason.values.emplace_back(std::string(name) + "_reason", cause);
  return reason;
}

Reason in_field(std::string_view name, Reason why) {
  std::string path(name);
  if (why.code == ReasonCode::wrong_field) {
    const auto within = why.text("field");
    path += (within.starts_with('[') ? "" : ".") + std::string(within);
    why = why.within("why");
  }
  return {ReasonCode::wrong_field, {{"field", path}, {"why", std::move(why)}}};
}

Error make_error(ErrorKind kind, Reason why) {
  auto text = to_text(why);
  return {kind, std::move(text), std::make_shared<const Reason>(std::move(why))};
}

Reason reason_of(const Error& error) {
  return error.reason ? *error.reason : said(error.text);
}

std::string_view to_word(ReasonCode code) {
  return words[static_cast<std::size_t>(code)].text;
}

std::optional<ReasonCode> parse_reason_code(std::string_view word) {
  const auto found = std::find_if(words.begin(), words.end(), [&](const auto& entry) { return entry.text == word; });
  return found == words.end() ? std::nullopt : std::optional(found->code);
}

ReasonCode code_of(DeclineReason reason) {
  switch (reason) {
    case DeclineReason::never_fits:
      return ReasonCode::never_fits;
    case DeclineReason::too_busy:
      return ReasonCode::too_busy;
    case DeclineReason::policy:
      return ReasonCode::policy;
    case DeclineReason::draining:
      return ReasonCode::draining;
    case DeclineReason::disk_full:
      return ReasonCode::disk_full;
    case DeclineReason::isolated:
      return ReasonCode::isolated;
    case DeclineReason::overloaded:
      return ReasonCode::overloaded;
    case DeclineReason::no_lease:
      return ReasonCode::no_lease;
    case DeclineReason::labels:
      return ReasonCode::lacks_label;
    case DeclineReason::slow_down:
      return ReasonCode::slow_down;
    case DeclineReason::no_backend:
      return ReasonCode::no_backend;
    case DeclineReason::dataset:
      return ReasonCode::lacks_dataset;
  }
  return ReasonCode::said;
}

ReasonCode code_of(ReturnReason reason) {
  switch (reason) {
    case ReturnReason::drained:
      return ReasonCode::drained;
    case ReturnReason::staging_failed:
      return ReasonCode::staging_failed;
    case ReturnReason::start_failed:
      return ReasonCode::start_failed;
    case ReturnReason::lease_out:
      return ReasonCode::lease_out;
    case ReturnReason::claim_lost:
      return ReasonCode::claim_lost;
    case ReturnReason::operator_order:
      return ReasonCode::operator_order;
  }
  return ReasonCode::said;
}

}  // namespace hansa
