#include "protocol/controller/custody/journal_marks.hpp"

#include <algorithm>
#include <charconv>

#include "hansa/types/hex.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/copies/restored_state.hpp"

namespace hansa {
namespace {

// A mark is text that sorts by its count: the count, then the daemon, the store and the signature in hex.
constexpr std::size_t count_digits = 20, id_letters = 32, signed_letters = count_digits + 2 * id_letters,
                      mark_letters = signed_letters + 128;
// Added to the count in a mark for a former store, so that a daemon which still uses that store can never catch up.
constexpr std::uint64_t far_ahead = std::uint64_t{1} << 40;
constexpr const char* mark_word = "journal_mark";

}  // namespace

JournalMarks::JournalMarks(const StoredState& stored, const DaemonId& daemon, const Signatures& signatures)
    : store_(stored.store), daemon_(daemon), signatures_(signatures) {
  if (const auto fact = stored.facts.find(mark_word); fact != stored.facts.end()) opened_at_ = count_ = fact->second;
  for (const auto& document : stored.documents) {
    if (document.first.starts_with(documents::marks)) kept_.insert(document);
  }
  for (const auto& former : former_stores_in(stored.documents)) {
    if (former.store != store_) of_former_stores_.push_back(make_mark(former.store, count_ + far_ahead));
  }
  is_waiting_ = !stored.fresh;
}

std::string JournalMarks::make_mark(const StoreId& store, std::uint64_t count) const {
  auto text = std::to_string(count);
  text = std::string(count_digits - text.size(), '0') + text + to_hex(daemon_) + to_hex(store);
  return text + to_hex(signatures_.sign(mark_word, text));
}

std::optional<StoreId> JournalMarks::store_of(const std::string& mark) {
  StoreId store;
  if (mark.size() != mark_letters || !from_hex(mark.substr(count_digits + id_letters, id_letters), store.bytes))
    return std::nullopt;
  return store;
}

void JournalMarks::await(Now now, const std::vector<SiteName>& peers) {
  if (!waits_until_) waits_until_ = now.instant + period;
  const auto has_answered = [this](const SiteName& peer) { return answered_.contains(peer); };
  if (now.instant >= *waits_until_ || std::all_of(peers.begin(), peers.end(), has_answered)) is_waiting_ = false;
}

void JournalMarks::connected(Now now, const SiteName& peer) {
  if (!answered_.contains(peer) && !asks_again_) asks_again_ = now.instant + period / 3;
}

std::vector<SiteName> JournalMarks::take_unanswered(Now now, const std::set<SiteName>& links) {
  std::vector<SiteName> peers;
  if (now.instant < asks_again_.value_or(end_of_time)) return peers;
  asks_again_.reset();
  std::set_difference(links.begin(), links.end(), answered_.begin(), answered_.end(), std::back_inserter(peers));
  if (!peers.empty()) asks_again_ = now.instant + (is_waiting_ ? period / 3 : period);
  return peers;
}

std::optional<std::uint64_t> JournalMarks::count_of(const std::string& mark) const {
  Signature signature;
  if (store_of(mark) != store_ || !from_hex(mark.substr(signed_letters), signature.bytes) ||
      !signatures_.verify(mark_word, mark.substr(0, signed_letters), signature, signatures_.identity()))
    return std::nullopt;
  std::uint64_t count = 0;
  std::from_chars(mark.data(), mark.data() + count_digits, count);
  return count;
}

// A higher mark from another daemon outdates this journal only soon after the start. Later it is taken for a clone's,
// and the counter skips past it. A higher mark from this very daemon always shows that a snapshot was rolled back.
void JournalMarks::hear(Now now, const SiteName& from, const std::string& mark, Effects& out) {
  constexpr Duration established_after = std::chrono::minutes(10);
  if (!first_answer_) first_answer_ = now.instant;
  const bool is_first = answered_.insert(from).second;
  const auto count = count_of(mark);
  if (!count || is_outdated_) return;
  is_outdated_ = mark.substr(count_digits).starts_with(to_hex(daemon_))
                     ? *count > count_
                     : *count > opened_at_ && is_first && now.instant - *first_answer_ < established_after;
  if (is_outdated_) {
    out.persist.emplace_back(PutDocument{documents::place, documents::outdated});
    out.events.push_back({.kind = "journal_is_outdated",
                          .at = now.wall,
                          .site = from,
                          .text = from.value + " has seen a later state of this journal: it is a snapshot or a clone. "
                                               "The daemon starts again as a restored site"});
  } else if (*count > count_) {
    count_ = *count;
    out.persist.emplace_back(PutFact{mark_word, count_});
  }
}

void JournalMarks::renew(Now now, const SiteName& peer, Effects& out) {
  journal_changed(now);
  for (const auto& text : of_former_stores_)
    out.send_durable.push_back({peer, KeepCopies{.number = {daemon_}, .mark = text}});
}

void JournalMarks::journal_changed(Now now) {
  if (answered_.empty()) return;
  repeats_ = 2;
  next_ = std::min(next_.value_or(end_of_time), now.instant + std::chrono::milliseconds(250));
}

// A holder gets no new mark until it has reported its old one, which may be the proof that this journal is outdated.
void JournalMarks::mark(Now now, const std::vector<SiteName>& holders, bool has_work, Effects& out) {
  next_.reset();
  if (has_work || repeats_-- > 0) next_ = now.instant + period;
  if (holders.empty()) return;
  const auto text = make_mark(store_, ++count_);
  out.persist.emplace_back(PutFact{mark_word, count_});
  for (const auto& holder : holders) {
    if (answered_.contains(holder)) out.send_durable.push_back({holder, KeepCopies{.number = {daemon_}, .mark = text}});
  }
}

std::optional<Instant> JournalMarks::deadline() const {
  if (is_outdated_) return std::nullopt;
  return is_waiting_ ? waits_until_ : next_;
}

void JournalMarks::keep(const StoreId& store, const std::string& mark, Effects& out) {
  if (mark <= highest_of(store)) return;
  const auto name = documents::named(documents::marks, store);
  kept_[name] = mark;
  out.persist.emplace_back(PutDocument{name, mark});
}

std::string JournalMarks::highest_of(const StoreId& store) const {
  const auto kept = kept_.find(documents::named(documents::marks, store));
  return kept == kept_.end() ? "" : kept->second;
}

}  // namespace hansa
