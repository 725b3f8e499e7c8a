// What operators do as operators, as lines for the operator's book. What users do with their own jobs is not for it.
#pragma once

#include <functional>
#include <optional>

#include "hansa/audit.hpp"
#include "hansa/types/api.hpp"
#include "src/site/requests/run_index.hpp"

namespace hansa {

// The line of a call that is about to be carried out; nothing when it is not for the book. Its outcome is not known
// yet.
std::optional<AuditNote> note_of(const Caller& caller, const ApiCall& call, const SiteName& self,
                                 const RunIndex& directory);
// Nothing unless an operator acts on another user's job.
std::optional<AuditNote> note_of_job(const Caller& caller, std::string_view act, const JobName& job,
                                     const RunIndex& directory);
// The lines that `each` would get if it were called for each job by itself.
std::vector<AuditNote> notes_of_acts(const Caller& caller, ActOnJob each, const ActsDone& acts, const SiteName& self,
                                     const RunIndex& directory);

// The same answer, which puts the call into the book with what became of it.
std::function<void(ApiReply)> noted(AuditNote note, const std::function<void(AuditNote)>& audit,
                                    std::function<void(ApiReply)> answer);

}  // namespace hansa
