#include "protocol/controller/trust/packet_checks.hpp"

#include <algorithm>

#include "messages/link_causes.hpp"
#include "messages/notes.hpp"
#include "protocol/wire/files_probe.hpp"

namespace hansa {
namespace {

SiteCheck failed_at(const SiteName& site, const char* step, const Reason& why) {
  return {
      .site = site, .failed = step, .text = to_text(Reason(ReasonCode::check_failed, {{"step", step}, {"why", why}}))};
}

SiteCheck large_packets_lost(const SiteName& site, const char* step) {
  return failed_at(site, step,
                   {ReasonCode::check_large_packets_lost, {{"site", site.value}, {"kib", probe_padding_bytes >> 10}}});
}

// Whether a lost large packet explains the failure. It does not explain a refused connection, for example.
bool may_be_in_gap(const SiteCheck& check) {
  if (check.cause.empty()) return check.failed == "route" || check.failed == "protocol";
  const auto code = check.cause.code;
  return code == ReasonCode::link_closed || code == ReasonCode::link_fell_silent ||
         code == ReasonCode::link_no_handshake;
}

}  // namespace

// On a stalled link the connection for messages breaks now and then too. That gap must not hide the cause.
void PacketChecks::go_on(Now now, Ticket ticket, SiteCheck so_far, Effects& out) {
  const auto site = so_far.site;
  if (so_far.failed.empty()) {
    pending_.push_back({.ticket = ticket, .result = std::move(so_far), .until = now.instant + answer_within});
    if (links_.has_files_connection(site)) files_connected(site, out);
    return;
  }
  if (may_be_in_gap(so_far) && is_stalled(site)) so_far = large_packets_lost(site, "files");
  out.replies.push_back({ticket, ApiAnswer{std::move(so_far)}});
}

void PacketChecks::messages_connected(const SiteName& site, Effects& out) {
  for (auto& check : pending_) {
    if (check.result.site == site && check.step >= Step::messages) send_padding(check, out);
  }
}

void PacketChecks::files_connected(const SiteName& site, Effects& out) {
  bool is_awaited = false;
  for (auto& check : pending_) {
    if (check.result.site != site || check.step > Step::files) continue;
    check.step = Step::files;
    is_awaited = true;
  }
  if (is_awaited) out.probe_files.push_back(site);
}

void PacketChecks::probe_answered(Now now, const SiteName& site, Effects& out) {
  for (auto& check : pending_) {
    if (check.result.site != site || check.step != Step::files) continue;
    check.until = now.instant + answer_within;
    send_padding(check, out);
  }
}

void PacketChecks::send_padding(Pending& check, Effects& out) {
  check.step = Step::messages;
  inquire(check, probe_padding(), out);
}

void PacketChecks::inquire(Pending& check, std::string padding, Effects& out) {
  check.number = ++last_number_;
  out.send.push_back({check.result.site, Inquiry{.number = check.number, .padding = std::move(padding)}});
}

// The other site sends padding only after its probe has come back. Its test job must find this site willing to bid.
void PacketChecks::step(Now now, const SiteName& from, const Inquiry& m) {
  if (!m.padding.empty()) links_.set_passed(now.instant, from);
}

// A release up to 0.5.0 sends no padding back. It is asked many questions at once, so that its answers fill packets.
void PacketChecks::step(Now now, const SiteName& from, const InquiryAnswer& m, Effects& out) {
  constexpr int many = 500;
  const auto check = std::ranges::find(pending_, m.number, &Pending::number);
  if (check == pending_.end() || check->result.site != from || check->step < Step::messages) return;
  if (check->step == Step::messages && m.padding.empty()) {
    check->step = Step::many_messages;
    for (int i = 0; i < many; ++i) inquire(*check, {}, out);
    return;
  }
  if (check->step == Step::messages) {
    links_.set_passed(now.instant, from);
  } else if (is_stalled(from)) {  // the loss may be on the way back: only a connection that holds shows a repair
    check->step = Step::holding;
    check->until = now.instant + FilesLinks::breaks_within + std::chrono::seconds(1);
    return;
  }
  out.replies.push_back({check->ticket, ApiAnswer{std::move(check->result)}});
  pending_.erase(check);
}

void PacketChecks::tick(Now now, Effects& out) {
  pending_.remove_if([&](const Pending& check) {
    if (now.instant < check.until) return false;
    out.replies.push_back({check.ticket, ApiAnswer{result_at_timeout(now, check)}});
    return true;
  });
}

SiteCheck PacketChecks::result_at_timeout(Now now, const Pending& check) {
  const auto& site = check.result.site;
  if (check.step == Step::holding) return is_stalled(site) ? large_packets_lost(site, "files") : check.result;
  if (check.step == Step::connecting && !is_stalled(site))
    return failed_at(site, "files", {ReasonCode::check_no_files, {{"site", site.value}}});
  if (check.step > Step::files) return large_packets_lost(site, "protocol");
  links_.set_stalled(now.instant, site);
  return large_packets_lost(site, "files");
}

bool PacketChecks::is_stalled(const SiteName& site) const {
  const auto port = closed_.find(site);
  return port != closed_.end() && port->second.is_stalled;
}

std::optional<Instant> PacketChecks::deadline() const {
  if (pending_.empty()) return std::nullopt;
  return std::ranges::min_element(pending_, {}, &Pending::until)->until;
}

}  // namespace hansa
