// The verbs of `hansa`: one table of name, options, examples and function. To add a verb: its function in a file of
// this folder, one entry in verbs.cpp.
#pragma once

#include <span>

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

std::span<const VerbGroup> verb_groups();

Outcome run_submit(Context&, const Args&);
Outcome run_prepare(Context& context, const Args& args);
Outcome run_quote(Context&, const Args&);
Outcome run_queue(Context&, const Args&);
Outcome run_history(Context&, const Args&);
Outcome run_job(Context&, const Args&);
Outcome run_dataset(Context&, const Args&);
Outcome run_workspace(Context&, const Args&);
Outcome run_machine(Context& context, const Args& args);
Outcome run_services(Context& context, const Args& args);
Outcome run_template(Context&, const Args&);
Outcome run_why(Context&, const Args&);
Outcome run_wait(Context&, const Args&);
Outcome run_cancel(Context&, const Args&);
Outcome run_hold(Context&, const Args&);
Outcome run_release(Context&, const Args&);
Outcome run_rerun(Context&, const Args&);
Outcome run_discard(Context&, const Args&);
Outcome run_logs(Context&, const Args&);
Outcome run_fetch(Context&, const Args&);
Outcome run_sites(Context&, const Args&);
Outcome run_capacity(Context&, const Args&);
Outcome run_site(Context&, const Args&);
Outcome run_drain(Context&, const Args&);
Outcome run_reclaim(Context&, const Args&);
Outcome run_resume(Context&, const Args&);
Outcome run_trust(Context&, const Args&);
Outcome run_federation(Context&, const Args&);
Outcome run_invite(Context&, const Args&);
Outcome run_join(Context&, const Args&);
Outcome run_leave(Context&, const Args&);
Outcome run_ban(Context&, const Args&);
Outcome run_evict(Context&, const Args&);
Outcome run_key(Context&, const Args&);
Outcome run_status(Context&, const Args&);
Outcome run_nodes(Context&, const Args&);
Outcome run_check(Context&, const Args&);
Outcome run_system(Context&, const Args&);
Outcome run_site_check(Context&, const Args&);
Outcome run_version(Context&, const Args&);
Outcome run_web(Context&, const Args&);
Outcome run_top(Context&, const Args&);
Outcome run_audit(Context&, const Args&);
Outcome run_audit_list(Context&, const Args&);
Outcome run_token(Context&, const Args&);
Outcome run_login(Context& context, const Args& args);
Outcome run_logout(Context& context, const Args& args);
Outcome run_policy(Context&, const Args&);
Outcome run_org(Context&, const Args&);
Outcome run_init(Context&, const Args&);
Outcome run_backup(Context&, const Args&);
Outcome run_restore(Context&, const Args&);
Outcome run_reload(Context&, const Args&);

// Seconds of --expires: "30d", or what --time takes.
Result<std::uint64_t> parse_expiry(const std::string& text);

}  // namespace hansa::client
