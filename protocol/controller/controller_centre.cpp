// Controller: which messages a centre's machines get, and how any site answers a centre.
#include "protocol/centre/centre.hpp"
#include "protocol/controller/controller.hpp"

namespace hansa {
namespace {

template <class Said, class... Kinds>
concept AnyOf = (std::same_as<Said, Kinds> || ...);

// The only messages that count from an outer peer. It gets no gossip, takes no copy and has no vote.
template <class Said>
constexpr bool crosses_outer_link = (Said::tag >= AskSums::tag && Said::tag <= PassagesTold::tag) ||
                                    AnyOf<Said, Hello, InquiryAnswer, Charges, AskCharges, ChargesAck>;

// Hosts name folders after a route's owner, and their rules about a site do not reach the origins behind it. So only a
// centre may give a job a route.
bool has_false_route(const Message& message, bool is_from_centre) {
  const auto is_false = [&](const auto& each) {
    const auto& route = *each.request->route;
    return route.exists() && (!is_from_centre || !is_pseudonym_of_owner(route.owner));
  };
  if (const auto* call = std::get_if<CallForBids>(&message)) return is_false(*call);
  const auto* award = std::get_if<Award>(&message);
  return award != nullptr && std::ranges::any_of(award->tasks, is_false);
}

}  // namespace

std::unique_ptr<Centre> Controller::make_centre() {
  if (!options_.centre) return nullptr;
  return std::make_unique<Centre>(store_,
                                  Centre::Parts{.options = options_,
                                                .condition = condition_,
                                                .signatures = *parts_.signatures,
                                                .score = *parts_.score,
                                                .ids = *parts_.ids,
                                                .peers = trust_.peers,
                                                .stores = stores_,
                                                .membership = membership_,
                                                .capacity = capacity_,
                                                .policy = policy_,
                                                .billing = *billing_,
                                                .plain_record = [this] { return plain_record(); }},
                                  Rng{parts_.seed + 2});
}

void Controller::deliver(Now now, const SiteName& from, const Message& message, Effects& out) {
  if (std::holds_alternative<CallForBids>(message) || std::holds_alternative<Award>(message)) {
    const auto* sender = capacity_.find(from);
    if (has_false_route(message,
                        trust_.peers.is_outer(from) || (sender != nullptr && has_centre_label(sender->record.labels))))
      return;
  }
  if (centre_ && is_for_centre(now, from, message, out)) return;
  std::visit([&](const auto& content) { on(now, from, content, out); }, message);
}

// Hands the message to the centre, and returns true, unless it concerns the site as any other. A site that has become a
// centre may still have runs and jobs of its own.
bool Controller::is_for_centre(Now now, const SiteName& from, const Message& message, Effects& out) {
  auto& centre = *centre_;
  const auto pass_on = [&]<class Said>(const Said& said) {
    if constexpr (requires { centre.step(now, from, said, out); }) {
      centre.step(now, from, said, out);
    } else {
      centre.transit().step(now, from, said, out);
    }
  };
  return std::visit(
      [&]<class Said>(const Said& said) {
        bool is_its = false;
        if constexpr (AnyOf<Said, Accepted, Refused, Progress, Finished, Revoked, Return>) {
          if (is_its = centre.has_passed_on(said.run); is_its) pass_on(said);
        } else if constexpr (AnyOf<Said, Confirm, Revoke, FinishedAck, ReturnAck, OutputsAck>) {
          if (is_its = host_.find(said.run) == nullptr; is_its) pass_on(said);
        } else if constexpr (AnyOf<Said, Renew>) {
          if (is_its = !said.runs.empty() && centre.has_passed_on(said.runs.front()); is_its) pass_on(said);
        } else if constexpr (AnyOf<Said, Renewed, Release>) {
          pass_on(said);
        } else if constexpr (AnyOf<Said, CallForBids, AskPassages, PassagesTold>) {
          is_its = true;
          pass_on(said);
        }
        return is_its || (!crosses_outer_link<Said> && trust_.peers.is_outer(from));
      },
      message);
}

void Controller::settle_centre(Now now, Effects& out) {
  centre_->settle(now, out);
  if (centre_->transit().take_changed()) marks_.journal_changed(now);
}

// An outer peer has only a link and a store. Membership, admission and copies never hear of it.
void Controller::outer_link(Now now, const SiteName& peer, bool up, Effects& out) {
  centre_->follow_peers(now);
  if (!up || !centre_->outer().is_connected(peer)) stores_.link_down(peer);
  if (!up) daemons_.link_down(peer);
  centre_->outer().link(peer, up);
  if (parts_.watches_files_links) files_links_.set_messages(now.instant, peer, up);
  settle(now, out);
}

void Controller::outer_greeted(Now now, const SiteName& from, const Hello& hello, Effects& out) {
  const auto& store = hello.record.value.store;
  const bool may_be_late = stores_.of(from) && stores_.has_had(from, store) && !stores_.knows(from, store);
  if (!may_be_late && stores_.said(from, store, out)) store_believed(now, from, store, out);
  billing_->sync.greeted(now, from);
}

// Notes whether a centre hears the host of one of this site's jobs. Returns true if the message says nothing else.
bool Controller::hears_of_hidden_host(Now now, const SiteName& from, const Progress& progress) {
  constexpr Duration believed_for = std::chrono::seconds(16);  // a centre repeats it every 5 s
  auto& silent = condition_.silent_behind_centres;
  if (!progress.host_is_silent) {
    silent.clear(progress.run);
    return false;
  }
  const auto* job = origin_.find({.store = store_, .number = progress.run.job.number, .task = progress.run.job.task});
  const auto* host = job != nullptr ? host_of(job->record.state) : nullptr;
  if ((host == nullptr || *host != from) && !outputs_are_wanted(job, progress.run, from)) return true;
  silent.set(progress.run, now.instant + believed_for);
  origin_.awaited_host_heard(now, job->record.id, false);
  return true;
}

// A centre does not say that it hears a host again. It only stops saying that the host is silent.
void Controller::end_silences_behind_centres(Now now) {
  for (const auto& run : condition_.silent_behind_centres.take_due(now.instant)) {
    const auto* job = origin_.find({.store = store_, .number = run.job.number, .task = run.job.task});
    if (const auto* centre = job != nullptr ? awaited_host(job->record) : nullptr)
      origin_.awaited_host_heard(now, job->record.id, membership_.hears_of(*centre));
  }
}

// A centre that has just started would show an empty region, whose jobs the other side would then refuse.
void Controller::on(Now now, const SiteName& from, const AskSums& m, Effects& out) {
  const auto has_told = [&](const KnownSite& member) { return capacity_.find(member.site) != nullptr; };
  const bool knows_members = now.instant >= condition_.started_at + options_.know_peers_within ||
                             std::ranges::all_of(trust_.peers.known(), has_told);
  if (centre_ && knows_members) centre_->outer().step(from, m, out);
}

// The answer names the peer's store, in case its Hello was lost.
void Controller::on(Now now, const SiteName& from, const Sums& m, Effects& out) {
  if (!centre_ || !centre_->step(now, from, m)) return;
  const bool is_news = !stores_.of(from) || !stores_.has_had(from, m.store);
  if (is_news && stores_.said(from, m.store, out)) store_believed(now, from, m.store, out);
  if (is_news || m.record) billing_->sync.greeted(now, from);
}

void Controller::on(Now, const SiteName& from, const AskPassages& m, Effects& out) {
  auto told = tell_passages(host_, from, m);
  told.store = store_;
  out.send_durable.push_back({from, std::move(told)});
}

void Controller::on(Now, const SiteName&, const PassagesTold&, Effects&) {}

}  // namespace hansa
