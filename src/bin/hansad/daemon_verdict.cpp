#include "src/bin/hansad/daemon_verdict.hpp"

#include "src/gateway/callers/sign_outs.hpp"
#include "src/gateway/http/tls_terminator.hpp"
#include "src/platform/tokens/tokens.hpp"

namespace hansa {

DaemonVerdict judge_all_files(SiteConfig site) {
  DaemonVerdict verdict{judge_files(std::move(site))};
  const auto& config = verdict.config;
  for (const auto& book : {config.tokens, config.state + "/service_keys"})
    verdict.note_reading(book, TokenBook::open(book, [] { return WallTime{}; }));
  const auto sign_outs = config.state + "/sign_outs";
  verdict.note_reading(sign_outs, gateway::SignOuts().load(sign_outs));
  const auto& catalogue = config.platform.templates;
  if (auto listed = templates::load_templates(catalogue); verdict.note_reading(catalogue, listed))
    verdict.catalogue = std::move(*listed);
  if (config.http.empty() || config.tls_certificate.empty()) return verdict;
  boost::asio::io_context loop;
  verdict.files.insert(verdict.files.end(), {config.tls_certificate, config.tls_key});
  verdict.note_reading(config.tls_certificate + " or " + config.tls_key,
                       gateway::TlsTerminator::make(loop, config.tls_certificate, config.tls_key));
  return verdict;
}

}  // namespace hansa
