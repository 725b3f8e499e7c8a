// Controller: notes why links fail, and keeps out a connection whose site is not who its key says.
#include "messages/link_causes.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/wire/session.hpp"

namespace hansa {

void Controller::link_failed(Now now, const SiteName& peer, const Reason& why, Duration cut_off_for, Effects& out) {
  if (is_read_only() || !parts_.explains_links) return;
  trust_.causes.failed(now, peer, why, cut_off_for);
  trust_.checks.follow_dialling(now, out);
}

// One of the two sites closes the link for as long as the link actor cuts a peer off.
void Controller::note_cut(Now now, const SiteName& peer, const Reason& why, Effects& out) {
  link_failed(now, peer, why, cut_off_for_bad_frames, out);
}

// Every connected site gets answers to its inquiries, also one that is not listened to otherwise: they tell it why.
// Returns true if nothing more is to be done with the message.
bool Controller::screen(Now now, const SiteName& from, const Message& message, Effects& out) {
  if (!parts_.explains_links) return false;
  if (const auto* hello = std::get_if<Hello>(&message)) screen_greeting(now, from, *hello, out);
  const auto* answer = std::get_if<InquiryAnswer>(&message);
  if (answer != nullptr) trust_.causes.reports().hear(now, from, *answer);
  const auto* inquiry = std::get_if<Inquiry>(&message);
  if (inquiry != nullptr) on(now, from, *inquiry, out);
  return inquiry != nullptr || (answer != nullptr && answer->number == PeerReports::routine);
}

void Controller::screen_greeting(Now now, const SiteName& from, const Hello& hello, Effects& out) {
  auto objection = trust_.causes.objection_to(from, hello.record.value);
  const bool was_set_aside = trust_.causes.is_set_aside(from);
  const bool is_usable = objection.empty();
  if (!is_usable && !was_set_aside) {
    link(now, from, false, out);
    if (trust_.admissions) trust_.admissions->link(now, from, true, out);  // a departure must still get through
  }
  trust_.causes.set_aside(from, std::move(objection));
  if (is_usable && was_set_aside) link(now, from, true, out);
}

// A site that was just admitted has no other source of news than its sponsor, and no earlier daemon of it to wait for.
void Controller::meet_sponsor(const SiteName& from, const Message& message, Effects& out) {
  const auto* hello = std::get_if<Hello>(&message);
  if (hello == nullptr || hello->copied_from.is_zero() || !trust_.admissions || stores_.has_met(from)) return;
  const auto* own = trust_.admissions->own();
  const auto* identity = trust_.peers.identity_of(from);
  if (own != nullptr && identity != nullptr && own->sponsor == *identity)
    stores_.recorded(from, hello->record.value.store, out);
}

// The refusal makes the ignored daemon close its connection for the original. A site that has never known the original
// keeps the connection instead, and listens as soon as gossip shows that others do.
void Controller::refuse_second_daemon(Now now, const SiteName& from, const AskCustody& ask, Effects& out) {
  if (!stores_.has_met(from)) return;
  journal_.refuse(from, ask, daemons_, out);
  note_cut(now, from, ReasonCode::link_second_daemon, out);
}

}  // namespace hansa
