#include "tests/unit/protocol/controller/answer_text.hpp"

#include <cstdio>
#include <type_traits>

namespace hansa::test {
namespace {

// "name=value name=value"; what is empty, zero or false is left out.
class Line {
 public:
  explicit Line(std::string head = {}) : text_(std::move(head)) {}

  Line& add(const char* name, const std::string& value) {
    if (!value.empty()) text_ += (text_.empty() ? "" : " ") + std::string(name) + "=" + value;
    return *this;
  }
  Line& add(const char* name, const SiteName& site) { return add(name, site.value); }
  Line& add(const char* name, const WallTime& at) { return add(name, at.unix_ms); }
  Line& add(const char* name, Duration duration) { return add(name, seconds(duration)); }
  template <class T>
  requires std::is_arithmetic_v<T> Line& add(const char* name, T value) {
    if (value == T{}) return *this;
    if constexpr (std::is_same_v<T, bool>) return add(name, std::string("yes"));
    if constexpr (std::is_floating_point_v<T>) {
      char text[32];
      std::snprintf(text, sizeof text, "%.4g", static_cast<double>(value));
      return add(name, std::string(text));
    }
    return add(name, std::to_string(value));
  }
  Line& add(const char* name, const SiteFigures::Counts& counts) {
    std::string list;
    for (const auto& [what, count] : counts) {
      if (count > 0) list += (list.empty() ? "" : ",") + what + ":" + std::to_string(count);
    }
    return add(name, list);
  }
  std::string end() const { return text_ + "\n"; }

 private:
  std::string text_;
};

std::string text_of(const Submitted& submitted) {
  std::string text;
  for (const auto& job : submitted.jobs) text += Line("submitted").add("number", job.number).end();
  return text;
}

std::string text_of(const Quote& quote) {
  std::string text;
  for (const auto& line : quote.lines) {
    text += Line(line.site.value)
                .add("offers", line.offers)
                .add("chosen", line.chosen)
                .add("pool", line.pool)
                .add("start", line.start)
                .add("price", line.price_per_hour)
                .add("reason", to_text(line.reason))
                .end();
  }
  return text;
}

std::string text_of(const JobView& job) {
  Line line(job.id_text + " " + job.state);
  line.add("reason", to_text(job.reason))
      .add("user", job.user)
      .add("host", job.host)
      .add("final", job.host_is_final)
      .add("where", job.where)
      .add("epoch", job.epoch)
      .add("submitted", job.submitted)
      .add("started", job.started)
      .add("ended", job.ended)
      .add("expected", job.expected_start)
      .add("age", job.age)
      .add("since", job.since)
      .add("copy_at", job.copy_at)
      .add("home", job.outputs_home)
      .add("tasks_waiting", job.array_tasks_waiting)
      .add("array", job.array_waiting)
      .add("staged", job.staged_bytes);
  if (job.outcome) line.add("outcome", std::string(to_word(job.outcome->state))).add("exit", job.outcome->exit.code);
  return line.add("next", to_text(job.next)).end();
}

std::string text_of(const JobList& list) {
  std::string text = Line("jobs").add("total", list.total).end();
  for (const auto& job : list.jobs) text += text_of(job);
  return text;
}

std::string text_of(const Why& why) {
  return text_of(why.job);
}

std::string text_of(const SiteList& list) {
  std::string text;
  for (const auto& site : list.sites) {
    Line line(site.record.value.site.value + " " + std::string(to_word(site.state)));
    line.add("self", site.self)
        .add("connected", site.connected)
        .add("draining", site.draining)
        .add("rtt", site.rtt)
        .add("age", site.age);
    for (const auto& pool : site.pools) line.add(pool.pool.c_str(), pool.units_free);
    text += line.end();
  }
  return text;
}

std::string text_of(const SiteStatus& status) {
  return Line(status.site.value)
      .add("ready", status.ready)
      .add("degraded", status.degraded)
      .add("problem", status.problem)
      .add("pending", status.jobs_pending)
      .add("running", status.jobs_running)
      .add("runs_here", status.runs_here)
      .add("queued_here", status.runs_queued_here)
      .add("disk_free", status.disk_free_bytes)
      .end();
}

std::string text_of(const SiteFigures& figures) {
  return text_of(figures.status) + Line("jobs").add("by_state", figures.jobs).end() +
         Line("runs").add("by_state", figures.runs).end() +
         Line("sites").add("by_state", figures.sites).add("connected", figures.sites_connected).end() +
         Line("sent").add("messages", figures.messages_sent).end() +
         Line("received").add("messages", figures.messages_received).end() +
         Line("events").add("kinds", figures.events).end() + Line("ended").add("states", figures.jobs_ended).end();
}

std::string text_of(const Acknowledged&) {
  return "acknowledged\n";
}

std::string text_of(const ActsDone& done) {
  return Line("acts").add("jobs", done.lines.size()).end();
}

std::string text_of(const Reclaimed& reclaimed) {
  return "reclaimed " + std::to_string(reclaimed.runs);
}

std::string text_of(const Forgotten& forgotten) {
  return Line("forgotten")
      .add("given_up", forgotten.jobs_given_up)
      .add("perhaps_alive", forgotten.runs_perhaps_alive)
      .add("let_go", forgotten.runs_let_go)
      .add("may_return", forgotten.may_return)
      .end();
}

std::string text_of(const InvitationMade& made) {
  return Line("invitation").add("by", made.line.sponsor).add("expires", made.line.expires).end();
}

std::string text_of(const TrustView& view) {
  std::string text = Line("trust: " + view.standing)
                         .add("federation", view.federation_name)
                         .add("invitations", view.invitations.size())
                         .end();
  for (const auto& site : view.sites) {
    text += Line(site.site.value + " " + site.standing)
                .add("sponsor", site.sponsor)
                .add("founder", site.founder)
                .add("self", site.self)
                .add("banned", site.banned)
                .add("may_admit", site.right.granted)
                .add("region", site.region)
                .add("expires", site.expires)
                .add("votes", site.votes_against)
                .add("needed", site.votes_needed)
                .add("kept", site.promises.kept)
                .add("broken", site.promises.broken)
                .add("delay", site.expected_delay)
                .end();
  }
  return text;
}

std::string text_of(const Enrolled& answer) {
  return Line("enrolled").add("refusal", answer.refusal).add("endpoints", answer.endpoints.size()).end();
}

std::string text_of(const SiteCheck& check) {
  return Line(check.site.value)
      .add("failed", check.failed)
      .add("tried", check.endpoints.size())
      .add("rtt", check.rtt)
      .add("clock_ahead", check.clock_ahead)
      .add("text", check.text)
      .end();
}

std::string text_of(const BillingAnswer&) {
  return Line("billing").end();
}

std::string text_of(const NodeList&) {
  return Line("nodes").end();
}

std::string text_of(const ShareList&) {
  return Line("shares").end();
}

std::string text_of(const PolicyAnswer& answer) {
  std::string text = Line("policy").add("accepted", answer.accepted).add("account", answer.account).end();
  for (const auto& line : answer.lines) {
    text += Line(line.place)
                .add("accepted", line.accepted)
                .add("rule", line.rule)
                .add("price", line.price_per_hour)
                .add("units", line.units)
                .add("of_guests", line.units_of_guests)
                .add("text", to_text(line.why))
                .end();
  }
  return text;
}

}  // namespace

std::string as_text(const ApiReply& reply) {
  if (!reply) return "refused: " + reply.error().text + "\n";
  return std::visit([](const auto& answer) { return text_of(answer); }, reply.value());
}

}  // namespace hansa::test
