#include "protocol/wire/decline_text.hpp"

namespace hansa {

StatedReason policy_text(std::string_view rule, const Reason& why) {
  StatedReason stated(ReasonCode::policy, {{"rule", rule}, {"why", why}});
  stated.sentence = std::string(rule) + ": " + to_text(why);
  return stated;
}

Reason reason_of(const Decline& decline) {
  const auto code = code_of(decline.reason);
  auto detail = decline.text.why();
  if (detail.empty()) return code;
  for (const ReasonId whole : {ReasonCode::host_lacks_program, ReasonCode::host_lacks_file, ReasonCode::host_lacks_zone,
                               ReasonCode::host_lacks_locale, ReasonCode::home_lacks_locale}) {
    if (detail.code == whole) return detail;
  }
  if (code != ReasonCode::policy && detail.code == ReasonCode::centre_has_no_host) return detail;
  if (code != ReasonCode::policy && to_text(detail) == to_text(Reason(code))) return code;
  if (code != ReasonCode::policy) return {code, {{"said", std::move(detail)}}};
  return detail.code == code ? detail : Reason(code, {{"why", std::move(detail)}});
}

}  // namespace hansa
