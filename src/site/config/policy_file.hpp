// Reading the operator's policy from TOML, and saying where it is wrong.
//
// As with hansad.toml a mistake is one sentence that names file, line and key, and nothing of a file with a mistake is
// taken: a rule that was written wrong must never let in whom it was to keep out.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/scheduling/policy/rules.hpp"

namespace hansa {

// Any text gives rules or one mistake. `name` is what messages call it. The site's offset holds unless the text
// names another, or a time zone, which is then read from this machine's database.
Result<PolicyRules> parse_policy(std::string_view text, const std::string& name, std::int32_t utc_offset_minutes = 0);
// As UTF-8. A file that is too large is refused before it is read whole.
Result<std::string> read_policy_text(const std::string& path);
Result<PolicyRules> load_policy(const std::string& path);

// Refuses accounts that don't exist, that are root, or that the user `daemon` can't act as.
Status check_policy_accounts(const PolicyRules& rules, uid_t daemon);

// Ready to be asked; null for rules that take in everybody.
std::shared_ptr<const Policy> make_policy(PolicyRules rules);

// The commented file that `hansa init` writes: every key, none in force.
std::string_view sample_policy();

}  // namespace hansa
