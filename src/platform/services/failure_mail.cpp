#include "src/platform/services/failure_mail.hpp"

#include "hansa/types/utf8.hpp"
#include "messages/services.hpp"

namespace hansa::serving {

std::string quoted_lines(std::string_view text) {
  constexpr std::size_t line_bytes_max = 300;
  std::string quoted;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
    end = std::min(text.find_first_of("\r\n", at), text.size());
    std::string line(text.substr(at, std::min(end - at, line_bytes_max)));
    std::ranges::replace_if(
        line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
    if (!line.empty()) quoted.append("> ").append(shown_as_utf8(line)).append("\n");
  }
  return quoted;
}

bool FailureMail::tick(Instant now, const Surroundings& around) {
  constexpr std::size_t bytes_kept = 4'096;
  const auto piece = piece_.take();
  if (piece && *piece) {
    offset_ += (*piece)->bytes.size();
    end_of_log_ += (*piece)->bytes;
    end_of_log_.erase(0, end_of_log_.size() - std::min(end_of_log_.size(), bytes_kept));
  }
  const auto& request = *replica_.request;
  if ((piece && *piece && (*piece)->complete) || now > begun_ + std::chrono::minutes(1)) {
    const Reason text{ReasonCode::mail_service_fails,
                      {{"service", request.home->options->service}, {"job", replica_.id_text}, {"why", cause_}}};
    around.mail({request.user, ReasonCode::mail_service_fails_subject, text, quoted_lines(end_of_log_)});
    return false;
  }
  if (!piece_.is_open())
    around.api.read_log(submitter_of(request), {replica_.origin, replica_.id.number, replica_.id.task}, {}, offset_,
                        std::chrono::seconds(5), piece_.ask());
  return true;
}

}  // namespace hansa::serving
