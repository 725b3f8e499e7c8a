#include "actors/outbox.hpp"

#include <utility>

#include "protocol/wire/codec.hpp"
#include "protocol/wire/files_probe.hpp"
#include "protocol/wire/urgency.hpp"
#include "src/site/centre/passage_index.hpp"
#include "src/site/store/payload_lookup.hpp"

namespace hansa {

Ticket Outbox::expect(std::function<void(ApiReply)> answer) {
  const std::lock_guard lock(mutex_);
  last_ticket_ = last_ticket_.next();
  answers_.emplace(last_ticket_, std::move(answer));
  return last_ticket_;
}

void Outbox::perform(Effects effects) {
  std::unique_lock lock(mutex_);
  World world{*this};
  hansa::perform(std::move(effects), durable_, world);
  post();
  auto answers = std::exchange(to_users_, {});
  lock.unlock();
  tell(std::move(answers));
}

void Outbox::persisted(BatchNumber batch) {
  std::unique_lock lock(mutex_);
  World world{*this};
  hansa::persisted(batch, durable_, world);
  post();
  if (!own_.empty()) addresses_->tell(Role::controller, OwnMail{});
  auto answers = std::exchange(to_users_, {});
  call_if_clear();
  lock.unlock();
  tell(std::move(answers));
}

std::deque<Send> Outbox::take_own() {
  const std::lock_guard lock(mutex_);
  auto own = std::exchange(own_, {});
  if (own.empty()) call_if_clear();
  return own;
}

void Outbox::when_clear(std::function<void()> done) {
  const std::lock_guard lock(mutex_);
  when_clear_ = std::move(done);
  call_if_clear();
}

void Outbox::call_if_clear() {
  if (when_clear_ && durable_.is_clear() && own_.empty()) std::exchange(when_clear_, nullptr)();
}

// What goes to peers in one go is one message to the link, which makes few frames of it. Answers to probes and renewals
// overtake the frames that wait there to be read.
void Outbox::post() {
  if (!urgent_.empty()) addresses_->tell_first(Role::link, ToPeers{std::exchange(urgent_, {})});
  if (!to_peers_.empty()) addresses_->tell(Role::link, ToPeers{std::exchange(to_peers_, {})});
}

void Outbox::World::send(Send message) {
  if (message.to == box.ports_.site) {
    if (std::holds_alternative<PayloadTold>(message.message)) attach_payloads(*box.ports_.store, message.message);
    box.own_.push_back(std::move(message));
  } else {
    auto& out = is_urgent(message.message) ? box.urgent_ : box.to_peers_;
    out.push_back(std::move(message));
  }
}

void Outbox::World::publish(const FederationEvent& event) {
  box.ports_.publish(event);
}

void Outbox::World::audit(std::vector<AuditNote> notes) {
  for (auto& note : notes) box.ports_.audit(std::move(note));
}

void Outbox::World::cut_off(const SiteName& peer) {
  box.addresses_->tell(Role::link, CutOffPeer{peer});
}

void Outbox::World::redial(const SiteName& peer) {
  box.addresses_->tell(Role::link, RedialPeer{peer});
}

void Outbox::World::probe_files(const SiteName& peer) {
  box.ports_.transport->send(peer, Lane::bulk, encode_frame(spoken_versions.oldest, BulkMessage{files_probe()}),
                             Haste::urgent);
}

void Outbox::World::admit(std::vector<PeerAddress> roster) {
  if (box.ports_.passages != nullptr) box.ports_.passages->note_peers(roster);
  box.addresses_->tell(Role::link, LetIn{std::move(roster)});
}

void Outbox::World::commit(BatchNumber batch, std::vector<StoreRecord> records) {
  box.ports_.directory->note(records);
  if (box.ports_.passages != nullptr) box.ports_.passages->note(records);
  box.committer_->append(batch, std::move(records));
}

void Outbox::World::release(DurablePart part) {
  for (auto& message : part.send) send(std::move(message));
  if (!part.backend.empty()) box.addresses_->tell(Role::backend, DoBackend{std::move(part.backend)});
  if (!part.staging.empty()) box.addresses_->tell(Role::staging, DoStaging{std::move(part.staging)});
  for (auto& reply : part.replies) box.answer(std::move(reply));
}

void Outbox::answer(Reply reply) {
  if (auto waiting = answers_.extract(reply.ticket))
    to_users_.push_back({std::move(waiting.mapped()), std::move(reply.reply)});
}

void Outbox::tell(std::vector<Spoken> answers) const {
  for (auto& [listener, reply] : answers) {
    if (reply) {
      if (auto* why = std::get_if<Why>(&reply.value()); why && why->note.empty())
        why->note = ports_.store->note(why->job.id).value_or("");
    }
    listener(std::move(reply));
  }
}

}  // namespace hansa
