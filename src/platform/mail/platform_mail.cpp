#include "src/platform/mail/platform_mail.hpp"

#include <deque>

#include "hansa/types/platform_user.hpp"
#include "hansa/types/sessions/idle.hpp"
#include "messages/sessions.hpp"
#include "messages/sign_in.hpp"
#include "protocol/admission/options.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/platform/sign_in/mail_addresses.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa {

// Warns users by mail before their job results are deleted. Each round covers the jobs that ended since the last
// round's cut-off, which is stored, so a restart of the daemon neither repeats nor skips a job. Rounds are a third of
// the warning period apart, so with the usual 72 hours a person gets one mail a day at most.
class PlatformMail::Expiry final : public AdapterState {
 public:
  explicit Expiry(const PlatformMail& site) : site_(site) {}

  bool tick() override {
    if (is_asking_) return true;
    const auto told = site_.store_.transact(
        [](platform::Transaction& db) { return Result(WallTime{db.number("SELECT ended FROM expiry_told")}); });
    edge_ = later(site_.options_.clock(), site_.notice_ - site_.options_.results_kept);
    if (!told || edge_ < later(*told, site_.notice_ / 3)) return true;
    told_ = *told;
    due_.clear();
    const auto until = later(edge_, std::chrono::seconds(1));
    ask({.selector = {.phase = JobPhase::ended, .source = JobSource::own, .until = until},
         .limit = page_size,
         .counts = false});
    return true;
  }

 private:
  static constexpr std::uint32_t page_size = 5'000, links_max = 20;

  struct Due {
    std::uint64_t jobs = 0;
    WallTime first_end;
    std::string links;
  };

  void ask(const ListJobs& page) {
    is_asking_ = true;
    site_.options_.controller({.user = "hansad", .is_operator = true}, page,
                              [&site = site_, page](const ApiReply& reply) {
                                site.adapter_.tell([page, reply](Expiry& expiry) { expiry.answered(page, reply); });
                              });
  }

  void answered(ListJobs page, const ApiReply& reply) {
    if (!std::exchange(is_asking_, false) || !reply) return;
    const auto& jobs = std::get<JobList>(*reply).jobs;
    for (const auto& job : jobs) note(job);
    if (jobs.size() < page_size) return finish();
    page.after = jobs.back().id.number;
    page.after_task = jobs.back().id.task;
    ask(page);
  }

  void note(const JobView& job) {
    const bool has_results = job.outcome && !job.outcome->outputs.is_zero();
    if (!has_results || !is_platform_user(job.user) || job.ended <= told_ || job.ended > edge_) return;
    if (site_.options_.is_discarded(job.id)) return;
    auto& due = due_[job.user];
    due.first_end = due.jobs == 0 ? job.ended : std::min(due.first_end, job.ended);
    if (++due.jobs <= links_max) due.links += site_.options_.url + "/#/jobs/" + job.id_text + "\n";
  }

  void finish() const {
    const auto saved = site_.store_.transact(
        [&](platform::Transaction& db) { return Result(db.run("UPDATE expiry_told SET ended = ?", {edge_})); });
    if (!saved) return;
    const auto ahead = site_.options_.results_kept + std::chrono::minutes(site_.options_.utc_offset_minutes);
    for (const auto& [user, due] : due_) {
      const auto day = format_utc(later(due.first_end, ahead)).substr(0, 10);
      site_.send(organisation_id_of(user), person_id_of(user), ReasonCode::mail_expiry_subject,
                 {ReasonCode::mail_expiry, {{"day", day}, {"jobs", due.jobs}}}, due.links);
    }
  }

  const PlatformMail& site_;
  bool is_asking_ = false;
  WallTime told_, edge_;
  std::map<std::string, Due> due_;  // by user
};

// Mails a notebook's user, who sees no terminal, when the session is about to stop for idleness or its time limit. The
// wrapper writes that warning into the job's log on every backend, so this class polls each session's log.
class PlatformMail::IdleSessions final : public AdapterState {
 public:
  explicit IdleSessions(const PlatformMail& site) : site_(site) {}

  bool tick() override {
    if (open_questions_ > 0) return true;
    std::erase_if(sessions_, [this](const auto& each) { return each.second.round != round_; });
    ++round_;
    list({.selector = {.source = JobSource::own, .states = {"RUNNING"}}, .counts = false});
    return true;
  }

 private:
  static constexpr std::uint64_t log_bytes_max = 64u << 20, reads_max = 32;
  static constexpr Duration mails_apart = std::chrono::minutes(10);  // limits mail if a job fakes warnings
  static constexpr std::string_view idle_warning = "hansa: this session is idle";
  static constexpr std::string_view limit_warning = "hansa: this session reaches its time limit";

  struct Session {
    JobView job;
    bool is_new_log = false;  // if false, an earlier daemon may already have mailed the log's warnings
    std::uint64_t round = 0, offset = 0;
    std::string tail{};
    WallTime next_mail{};  // the earliest time for another mail about idleness
    bool has_told_limit = false;
  };

  template <class Key, class Answer>
  auto then(void (IdleSessions::*step)(Key, const Answer&), const Key& key) {
    ++open_questions_;
    return [&site = site_, step, key](const Answer& answer) {
      site.sessions_.tell([step, key, answer](IdleSessions& self) {
        self.open_questions_ -= self.open_questions_ > 0 ? 1 : 0;
        (self.*step)(key, answer);
        self.read_some();
      });
    };
  }

  void list(const ListJobs& page) {
    site_.options_.controller({.user = "hansad", .is_operator = true}, page, then(&IdleSessions::listed, page));
  }
  void listed(ListJobs page, const ApiReply& reply) {
    if (!reply) return;
    const auto& jobs = std::get<JobList>(*reply).jobs;
    for (const auto& job : jobs) {
      if (!is_platform_user(job.user) || std::ranges::count(job.request->resources.labels, idle_stop_label) == 0)
        continue;
      const RunKey run{job.id, Epoch{job.epoch}};
      const bool is_young = site_.options_.clock() < later(job.started, std::chrono::minutes(1));
      sessions_.try_emplace(run, Session{job, is_young && round_ > 1}).first->second.round = round_;
      unread_.push_back(run);
    }
    if (jobs.size() < page.limit) return;
    page.after = jobs.back().id.number;
    page.after_task = jobs.back().id.task;
    list(page);
  }

  // Reads only a few logs at once, because the site limits how many logs its operators may read at a time.
  void read_some() {
    for (; !unread_.empty() && open_questions_ < reads_max; unread_.pop_front()) read(unread_.front());
  }
  void read(const RunKey& run) {
    const auto& session = sessions_.at(run);
    if (session.offset >= log_bytes_max) return;
    site_.options_.api().read_log({.user = session.job.user, .is_operator = true},
                                  {session.job.origin, run.job.number, run.job.task}, {}, session.offset, {},
                                  then(&IdleSessions::scan, run));
  }
  void scan(RunKey run, const Result<LogPiece>& piece) {
    if (!piece || !sessions_.contains(run)) return;
    auto& session = sessions_.at(run);
    session.is_new_log |= piece->bytes.empty();
    if (piece->bytes.empty()) return;
    const auto text = session.tail + piece->bytes;
    session.offset += piece->bytes.size();
    session.tail = text.substr(text.size() - std::min(text.size(), limit_warning.size() - 1));
    const auto is_new = [&](std::string_view warning) {
      const auto old_bytes = text.size() - piece->bytes.size();
      return session.is_new_log && text.find(warning, old_bytes - std::min(old_bytes, warning.size() - 1)) != text.npos;
    };
    if (is_new(idle_warning)) warn(session);
    if (is_new(limit_warning) && !std::exchange(session.has_told_limit, true))
      site_.tell_of_session(session.job, ReasonCode::mail_ending_subject, ReasonCode::mail_ending);
    unread_.push_back(run);
  }

  void warn(Session& session) const {
    const auto now = site_.options_.clock();
    if (now < session.next_mail) return;
    session.next_mail = later(now, mails_apart);
    site_.tell_of_session(session.job, ReasonCode::mail_idle_subject, ReasonCode::mail_idle);
  }

  const PlatformMail& site_;
  std::uint64_t round_ = 0, open_questions_ = 0;
  std::map<RunKey, Session> sessions_;
  std::deque<RunKey> unread_;
};

PlatformMail::PlatformMail(Options options, platform::PlatformStore& store, const JobMail& mailer,
                           AdapterHost& adapters)
    : options_(std::move(options)),
      store_(store),
      mailer_(mailer),
      notice_(std::min<Duration>(std::chrono::hours(72), options_.results_kept * 9 / 10)),
      adapter_(adapters, {.name = "platform_mail",
                          .make_state = [this] { return std::make_unique<Expiry>(*this); },
                          .tick_every = std::min<Duration>(std::chrono::minutes(1), notice_ / 50)}),
      sessions_(adapters, {.name = "idle_sessions",
                           .make_state = [this] { return std::make_unique<IdleSessions>(*this); },
                           .tick_every = std::min<Duration>(std::chrono::seconds(20), notice_ / 50)}) {}

Result<std::unique_ptr<PlatformMail>> PlatformMail::open(Options options, platform::PlatformStore& store,
                                                         const JobMail& mailer, AdapterHost& adapters) {
  const char* table = "CREATE TABLE expiry_told (ended INTEGER NOT NULL); INSERT INTO expiry_told VALUES (0)";
  if (auto made = store.migrate("mail", {table}); !made) return made.error();
  return std::unique_ptr<PlatformMail>(new PlatformMail(std::move(options), store, mailer, adapters));
}

void PlatformMail::send(const std::string& organisation, const std::string& member, const Reason& subject,
                        const Reason& text, const std::string& links) const {
  send_to(platform::addresses_of(store_, organisation, member), organisation, subject, text, links);
}

void PlatformMail::send_to(const std::set<std::string>& addresses, const std::string& organisation,
                           const Reason& subject, const Reason& text, const std::string& links) const {
  const auto title = options_.name + ": " + to_text(subject, Language::zh) + " / " + to_text(subject);
  const auto body = to_text(text, Language::zh) + "\n\n" + to_text(text) + "\n\n" + links;
  for (const auto& to : addresses) mailer_.post({.party = "org:" + organisation}, to, title, body, "");
}

// Mails a member that their account was changed. If the member has no address, the administrators get the mail.
void PlatformMail::account_changed(const AccountChange& change) const {
  adapter_.tell([this, change](Expiry&) {
    using What = AccountChange::What;
    auto texts = std::pair(ReasonCode::mail_link_subject, ReasonCode::mail_link);
    if (change.what == What::password_set) texts = {ReasonCode::mail_password_subject, ReasonCode::mail_password};
    if (change.what == What::address_changed) texts = {ReasonCode::mail_address_subject, ReasonCode::mail_address};
    auto addresses = change.addresses;
    addresses.erase("");
    if (addresses.empty()) addresses = platform::addresses_of(store_, change.organisation);
    send_to(addresses, change.organisation, texts.first, {texts.second, {{"name", change.name}}}, options_.url + "/\n");
  });
}

void PlatformMail::tell_of_session(const JobView& job, ReasonId subject, ReasonId text) const {
  send(organisation_id_of(job.user), person_id_of(job.user), subject, {text, {{"job", job.id_text}}},
       options_.url + "/#/jobs/" + job.id_text + "\n");
}

void PlatformMail::machine_ending(const JobView& job) const {
  if (!is_platform_user(job.user)) return;
  adapter_.tell(
      [this, job](Expiry&) { tell_of_session(job, ReasonCode::mail_ending_subject, ReasonCode::mail_ending); });
}

// A mail about money also goes to the administrators, because they top up the balance.
void PlatformMail::tell_user(const serving::Mail& letter) const {
  adapter_.tell([this, letter](Expiry&) {
    const auto organisation = organisation_id_of(letter.user);
    auto addresses = platform::addresses_of(store_, organisation, person_id_of(letter.user));
    if (letter.is_about_money || addresses.empty()) addresses.merge(platform::addresses_of(store_, organisation));
    send_to(addresses, organisation, letter.subject, letter.text,
            options_.url + "/#/" + letter.screen + "\n\n" + letter.quoted);
  });
}

void PlatformMail::approved(const std::string& organisation) const {
  adapter_.tell([this, organisation](Expiry&) {
    send(organisation, "", ReasonCode::mail_approved_subject, ReasonCode::mail_approved, options_.url + "/#/balance\n");
  });
}

void PlatformMail::balance_low(const std::string& budget, const std::string& balance) const {
  adapter_.tell([this, budget, balance](Expiry&) {
    const Reason text{ReasonCode::mail_balance, {{"budget", billing::short_name_of(budget)}, {"balance", balance}}};
    send(billing::organisation_of(budget), "", ReasonCode::mail_balance_subject, text, options_.url + "/#/balance\n");
  });
}

void PlatformMail::watch_jobs() const {
  adapter_.tell([](Expiry& expiry) { expiry.tick(); });
  sessions_.tell([](IdleSessions& sessions) { sessions.tick(); });
}

}  // namespace hansa
