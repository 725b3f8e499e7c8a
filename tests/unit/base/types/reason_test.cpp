#include "hansa/types/reason.hpp"
#include "hansa/types/old_sentences.hpp"

#include <gtest/gtest.h>

#include <regex>
#include <set>

#include "messages/notes.hpp"

#include "messages/jobs.hpp"
#include "messages/joining.hpp"
#include "messages/outlook.hpp"
#include "messages/requests.hpp"
#include "messages/run_files.hpp"
#include "messages/transfers.hpp"

namespace hansa {
namespace {

std::vector<ReasonId> all_codes() {
  std::vector<ReasonId> codes;
  for (const auto& entry : all_messages()) codes.push_back(entry.code);
  return codes;
}

TEST(Reasons, HaveAWordOfTheirOwnForPrograms) {
  std::set<std::string_view> words;
  for (const auto code : all_codes()) {
    const std::string word(to_word(code));
    EXPECT_TRUE(std::regex_match(word, std::regex("[a-z][a-z0-9]*(_[a-z]+)*"))) << word;
    EXPECT_TRUE(words.insert(to_word(code)).second) << word << " stands for two codes";
  }
}

TEST(Reasons, HaveASentenceForPeople) {
  for (const auto code : all_codes()) {
    const bool only_values = code == ReasonCode::none || code == ReasonCode::said || code == ReasonCode::tasks ||
                             code == ReasonCode::batch_system;
    EXPECT_EQ(to_text(code).empty(), only_values) << to_word(code);
  }
}

TEST(Reasons, ShowTheirValuesInTheSentence) {
  struct Case {
    Reason reason;
    std::string text;
  };
  for (const auto& [reason, text] : std::vector<Case>{
           {{ReasonCode::awaiting_host, {{"site", "taihu"}}}, "AwaitingHost(taihu)"},
           {{ReasonCode::too_far,
             {{"round_trip_s", Duration{std::chrono::milliseconds(7)}},
              {"within_s", Duration{std::chrono::milliseconds(5)}}}},
            "its round trip is 7.0 ms, and the job wants one within 5.0 ms"},
           {{ReasonCode::next_lease_over, {{"left_s", 7'500}, {"site", "taihu"}}},
            "placed again in 2 h 5 min, when its lease at taihu has run out, unless that site answers first"},
           {{ReasonCode::tasks, {{"COMPLETED", 5u}, {"RUNNING", 3u}}}, "5 COMPLETED, 3 RUNNING"},
           {{ReasonCode::policy,
             {{"rule", "short"}, {"why", {ReasonCode::too_long, {{"most_s", 5'400}, {"asked_s", 7'200}}}}}},
            "policy: short: it accepts jobs of at most 1.5 h, and this one asks for 2 h"},
           {{ReasonCode::said, {{"text", "{site} of its user"}}}, "{site} of its user"},
       }) {
    EXPECT_EQ(to_text(reason), text);
  }
}

TEST(Reasons, AreSaidOneAfterTheOther) {
  Reason reason;
  reason.add(ReasonCode::next_soonest);
  EXPECT_EQ(reason, Reason(ReasonCode::next_soonest));
  reason.add({ReasonCode::next_run_given_up, {{"epoch", 2}, {"site", "taihu"}}});
  EXPECT_EQ(
      to_text(reason),
      "placed where it can start soonest; run 2 at taihu was given up but may still be alive; taihu stops it when "
      "it answers");
}

// Records and messages of older releases hold sentences alone.
TEST(Reasons, AreFoundAgainInTheSentencesThatAreStoredAndSent) {
  for (const Reason& reason : std::vector<Reason>{
           ReasonCode::none,
           ReasonCode::resources,
           {ReasonCode::policy_of_site, {{"site", "taihu"}, {"rule", "night"}}},
           {ReasonCode::refused, {{"site", "taihu"}, {"why", ReasonCode::too_busy}}},
           {ReasonCode::returned, {{"site", "taihu"}, {"why", ReasonCode::operator_order}}},
           {ReasonCode::policy,
            {{"rule", "small"}, {"why", {ReasonCode::too_many_nodes, {{"most", 4}, {"asked", 9}}}}}},
           {ReasonCode::run_lost, {{"site", "taihu"}}},
           {ReasonCode::never_fits, {{"said", ReasonCode::never_fits}}},
           ReasonCode::file_not_made,
           {ReasonCode::file_too_large, {{"most_bytes", 1'048'576}}},
           {ReasonCode::too_many_files, {{"most", 20'000}}},
           {ReasonCode::file_list_full, {{"most_bytes", 4'194'304}}},
           {ReasonCode::file_unreadable, {{"error", "Permission denied"}}},
           {ReasonCode::folder_unreadable, {{"error", "Permission denied"}}},
           ReasonCode::file_changed,
           {ReasonCode::file_name_refused, {{"why", "it is not UTF-8"}}},
           {ReasonCode::file_kind_refused, {{"kind", "a pipe"}}},
           ReasonCode::file_name_reserved,
           {ReasonCode::link_leaves_folder, {{"target", "/etc/my passwd"}}},
           ReasonCode::file_behind_link,
           ReasonCode::file_of_another_user,
           {ReasonCode::file_refused, {{"why", "it is named twice"}}},
           {ReasonCode::file_not_stored, {{"error", "Input/output error"}}},
           {ReasonCode::file_lost, {{"site", "taihu"}, {"why", "the chunk is missing"}}},
           {ReasonCode::exit_code, {{"code", 3}}},
           {ReasonCode::cannot_execute, {{"what", "/bin/no such"}, {"error", "No such file or directory"}}},
           {ReasonCode::sbatch_refused, {{"said", "Invalid account; ask; somebody"}}},
       }) {
    EXPECT_EQ(read_old_sentence(to_text(reason)), reason) << to_text(reason);
  }
}

// Release 0.2.0 parses them, and decides by what it finds.
TEST(Reasons, AreStillSaidInTheSentencesThatReleasedSitesParse) {
  for (const auto& old : sentences_of_0_2_0()) EXPECT_EQ(sentence_of(old.code, Language::en), old.text);
}

TEST(Reasons, AreFoundInEverySentenceOfAnOlderRelease) {
  for (const auto table : {sentences_of_0_2_0(), sentences_of_0_1_0()}) {
    for (const auto& old : table) {
      std::string text(old.text);
      for (const auto& [slot, value] : {std::pair{R"(\{\?.*?\})", ""},
                                        {R"(\{\w+:hours\})", "2 h"},
                                        {R"(\{\w+:percent\})", "50%"},
                                        {R"(\{.*?\})", "7"}}) {
        text = std::regex_replace(text, std::regex(slot), value);
      }
      EXPECT_EQ(read_old_sentence(text).code, old.code) << text;
    }
  }
}

TEST(Reasons, HaveNoEnglishInChineseButNamesOfProgramsAndSettings) {
  const std::regex other(
      R"(\{.*?\}|hansad?( \w+)?|#HANSA|--[\w-]+( \w+)?|PATH|PMI|Pod|Slurm|sbatch|systemd|root|nobody|SIGTERM|NUL|UTF|[MG]iB|MIG|CUDA|Hansa|\w*[._][\w.]+)");
  for (std::size_t i = 0; i < static_cast<std::size_t>(first_local_code); ++i) {
    const std::string sentence(sentence_of(static_cast<ReasonId>(i), Language::zh));
    EXPECT_FALSE(std::regex_search(std::regex_replace(sentence, other, ""), std::regex("[A-Za-z]{2}"))) << sentence;
  }
}

TEST(Reasons, QuoteACauseAsTextForProgramsAndTranslateIt) {
  const auto reason = quoting(ReasonCode::file_kind_refused, "kind", ReasonCode::kind_pipe);
  EXPECT_EQ(reason.text("kind"), "a pipe");
  EXPECT_EQ(to_text(reason), "is a pipe, which a bundle can't hold");
  EXPECT_EQ(to_text(reason, Language::zh), "文件包不支持此类型：管道");
}

// Else reasons within reasons could make a text of any size from a small message.
TEST(Reasons, ThatPeersSendShowEachValueOnce) {
  const std::regex twice(R"(\{\??(\w+)[:}].*\{\??\1[:}])");
  for (std::size_t i = 0; i < static_cast<std::size_t>(first_local_code); ++i) {
    for (const auto language : {Language::en, Language::zh}) {
      const std::string sentence(sentence_of(static_cast<ReasonId>(i), language));
      EXPECT_FALSE(std::regex_search(sentence, twice)) << sentence;
    }
  }
}

TEST(PackedReasons, HaveAFormThatStays) {
  Reason reason{ReasonCode::too_long, {{"most_s", 0.5}, {"text", "a)]:b"}}};
  reason.add(ReasonCode::cancelled);
  EXPECT_EQ(pack_reason(reason), "too_long(most_s#0.5;text=5:a)]:balso[cancelled()])");
  EXPECT_EQ(unpack_reason(pack_reason(reason)), reason);
}

TEST(PackedReasons, HoldALocalCodeAsItsSentence) {
  const auto packed_with = [](Reason cause) {
    auto whole = quoting(ReasonCode::file_not_stored, "error", cause);
    cause.add(ReasonCode::cancelled);
    whole.add(cause);
    return pack_reason(whole);
  };
  EXPECT_EQ(packed_with(ReasonCode::transfer_stopped), packed_with(said("the transfer was stopped")));
}

TEST(Reasons, AreRecognisedInTheSentencesOfTheirArea) {
  for (const auto area : {joining_messages, notes_messages, run_files_messages}) {
    for (const auto& entry : std::span(&message_entry(area.first), area.count)) {
      const auto text = std::regex_replace(std::string(entry.english), std::regex(R"(\{.*?\})"), "7");
      EXPECT_EQ(to_word(recognised(text, area).code), entry.word);
    }
  }
  const auto* late =
      "the clock of a is 2 days behind the clock of b: set the clock that is wrong, which may be either (the limit is "
      "10 minutes)";
  EXPECT_EQ(to_text(recognised(late, joining_messages), Language::zh),
            "a 的时钟比 b 慢 2 天：请校准有误的时钟，两者都有可能（最多允许相差 10 分钟）");
  EXPECT_EQ(recognised(late, run_files_messages), said(late));
}

TEST(PackedReasons, AreEmptyWhenMalformedOrAboveTheirLimits) {
  Reason deep = ReasonCode::cancelled;
  for (int i = 0; i < 8; ++i) deep = Reason(ReasonCode::returned, {{"why", deep}});
  for (const auto& packed : std::vector<std::string>{
           "", "cancelled", "cancelled(", "cancelled()x", "not_known()", "job_ended()", "said(text=9:short)",
           "said(text=-1:)", "said(a=0:a=0:)", "said(also=1:x)", "exit_code(code#1e300;)", "exit_code(code#nan;)",
           "said(\"a=0:)", pack_reason(deep), pack_reason(said(std::string(70'000, 'x')))}) {
    EXPECT_EQ(unpack_reason(packed), Reason()) << packed.substr(0, 40);
  }
}

TEST(Reasons, AreFoundAlsoWhenMoreIsSaidAfterThem) {
  Reason reason(ReasonCode::time_limit);
  reason.add(said("it was late; so was the other"));
  EXPECT_EQ(to_text(reason), "its time limit was reached; it was late; so was the other");
  EXPECT_EQ(read_old_sentence(to_text(reason)), reason);
}

// Else a user's or a peer's words could pass for an answer of this site.
TEST(Reasons, OfFailedRequestsAreNeverReadBack) {
  const Reason reason{ReasonCode::job_ended, {{"job", "taihu-7"}, {"state", "FAILED"}}};
  EXPECT_EQ(read_old_sentence(to_text(reason)), said(to_text(reason)));
}

TEST(Reasons, OfAFieldWithinAnotherNameItsWholePath) {
  const auto why = in_field("jobs", in_field("[2]", in_field("name", ReasonCode::must_be_text)));
  EXPECT_EQ(why, Reason(ReasonCode::wrong_field, {{"field", "jobs[2].name"}, {"why", ReasonCode::must_be_text}}));
  EXPECT_EQ(to_text(why), "jobs[2].name: must be a text");
}

TEST(Reasons, OfAnErrorAreItsTextWhereItHasNoCode) {
  const auto error = refusal({ReasonCode::script_gone, {{"job", "taihu-7"}}});
  EXPECT_EQ(error.text, "the script of taihu-7 is no longer stored; submit the job again");
  EXPECT_EQ(reason_of(error).code, ReasonCode::script_gone);
  EXPECT_EQ(reason_of(refusal("not today")), said("not today"));
}

TEST(Reasons, KeepEveryTextAsItWasSaid) {
  std::string deep;
  for (int i = 0; i < 10'000; ++i) deep += "policy: a: ";
  for (const std::string& text :
       {std::string("exit code 3"), std::string("policy: "), std::string("policy: : x"),
        std::string("policy:\nnights only"), std::string("my job refused: too busy"), std::string("cancelled; "),
        std::string("cancelled; ; x"), std::string("{site} is suspect"), std::string("ferm\xe9 \0 x", 9), deep}) {
    EXPECT_EQ(to_text(read_old_sentence(text)), text);
  }
  EXPECT_EQ(read_old_sentence("my job refused: too busy").code, ReasonCode::said) << "no site has such a name";
}

TEST(Reasons, SayWhatSitesTellEachOtherInTheSameWords) {
  for (const auto reason :
       {DeclineReason::never_fits, DeclineReason::too_busy, DeclineReason::policy, DeclineReason::draining,
        DeclineReason::disk_full, DeclineReason::isolated, DeclineReason::overloaded, DeclineReason::no_lease,
        DeclineReason::labels, DeclineReason::slow_down, DeclineReason::no_backend, DeclineReason::dataset}) {
    EXPECT_EQ(to_text(code_of(reason)), to_word(reason));
  }
  for (const auto reason : {ReturnReason::drained, ReturnReason::staging_failed, ReturnReason::start_failed,
                            ReturnReason::lease_out, ReturnReason::claim_lost, ReturnReason::operator_order}) {
    EXPECT_EQ(to_text(code_of(reason)), to_word(reason));
  }
}

}  // namespace
}  // namespace hansa
