#include "src/platform/orgs/directory.hpp"

#include <gtest/gtest.h>

#include "hansa/types/job_rights.hpp"
#include "messages/platform.hpp"
#include "src/site/store/platform_store.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::platform {
namespace {

template <class Value>
ReasonId refused_as(const Result<Value>& result) {
  return result ? ReasonCode::none : reason_of(result.error()).code;
}

class Directories : public testing::Test {
 protected:
  void SetUp() override { open({}); }

  void open(DirectoryOptions options) {
    options.clock = [this] { return WallTime{++now_ms_}; };
    directory_ = *Directory::open(*store_, std::move(options));
  }
  std::string id_of(const std::string& subject) { return directory_->sign_in({"https://id", subject, ""})->id; }
  Result<Organisation> apply(const std::string& subject) {
    return directory_->register_organisation(id_of(subject), {.name = subject});
  }
  std::string company(const std::string& subject) {
    return directory_->decide(apply(subject)->id, OrgState::approved, "")->id;
  }
  Result<Link> link_to(const std::string& organisation, const std::string& made_by = {}) {
    return directory_->make_link({.kind = LinkKind::member, .organisation = organisation, .made_by = made_by},
                                 std::chrono::hours(1));
  }
  Caller completed(Caller caller) {
    EXPECT_TRUE(directory_->complete(caller).ok());
    return caller;
  }

  test::TemporaryFolder folder_;
  std::unique_ptr<PlatformStore> store_ = *PlatformStore::open(folder_ / "db");
  std::unique_ptr<Directory> directory_;
  std::int64_t now_ms_ = 1'000'000'000;
};

TEST_F(Directories, APersonIsAnIssuerAndASubjectWhateverTheName) {
  const auto ana = *directory_->sign_in({"https://a", "bc", "ro\not\xff"});
  EXPECT_EQ(ana.name, "root");
  EXPECT_EQ(directory_->sign_in({"https://a", "bc", "Ana"})->id, ana.id);
  EXPECT_NE(directory_->sign_in({"https://b", "bc", "Ana"})->id, ana.id);
  EXPECT_NE(directory_->sign_in({"https://ab", "c", "Ana"})->id, ana.id);
}

TEST_F(Directories, APersonGoesByTheIdUntilTheyGiveAName) {
  const auto organisation = company("ana");
  EXPECT_EQ(directory_->members(organisation)->front().name, id_of("ana"));
  EXPECT_EQ(directory_->sign_in({"https://id", "ana", "Ana"})->name, "Ana");
  EXPECT_EQ(directory_->person(id_of("ana"))->name, "Ana");
}

TEST_F(Directories, AUserNameWithAnyByteChangedIsNoPlatformUser) {
  const auto organisation = company("ana");
  const auto user = completed(caller_of_person(id_of("ana"))).user;
  EXPECT_EQ(organisation_id_of(user), organisation);
  EXPECT_EQ(person_id_of(user), id_of("ana"));
  for (std::size_t i = 0; i < user.size(); ++i) {
    for (const auto* other : {"", "x", "::", "00"})
      EXPECT_FALSE(is_platform_user(std::string(user).replace(i, 1, other)));
    EXPECT_FALSE(is_platform_user(user.substr(0, i)));
  }
}

TEST_F(Directories, VisitorsUseUpNeitherThePlaceNorTheRegistrationOfAnInvitedPerson) {
  open({.organisations_max = 2, .pending_max = 2, .registrations_per_hour_max = 2, .newcomers_max = 3});
  const auto invited = directory_->redeem(directory_->make_link({}, std::chrono::hours(1))->secret)->id;
  for (const auto* visitor : {"a", "b", "c", "d", "e", "f"}) EXPECT_EQ(apply(visitor).ok(), *visitor < 'c');
  EXPECT_TRUE(directory_->register_organisation(invited, {.name = "Invited"}).ok());
}

TEST_F(Directories, RegistrationsAreBoundedInNumber) {
  open({.organisations_max = 2, .pending_max = 1});
  const auto first = apply("a")->id;
  EXPECT_EQ(refused_as(apply("b")), ReasonCode::registrations_full);
  ASSERT_TRUE(directory_->decide(first, OrgState::rejected, "").ok());
  company("b");
  company("c");
  EXPECT_EQ(refused_as(apply("a")), ReasonCode::registrations_full);
  EXPECT_EQ(directory_->person(id_of("a"))->organisation, first);
}

TEST_F(Directories, OnePersonCannotUseUpTheHoursRegistrations) {
  open({.registrations_per_hour_max = 6});
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(apply("a").ok());
  EXPECT_EQ(refused_as(apply("a")), ReasonCode::registration_rate);
  EXPECT_TRUE(apply("b").ok());
  EXPECT_EQ(refused_as(apply("c")), ReasonCode::registration_rate);
  now_ms_ += 3'600'000;
  EXPECT_TRUE(apply("c").ok());
  EXPECT_EQ(directory_->organisations()->size(), 3u);
}

TEST_F(Directories, TheOldestNewcomerMakesRoomAndNoMemberDoes) {
  open({.newcomers_max = 2});
  company("member");
  const std::vector ids{id_of("member"), id_of("a"), id_of("b"), id_of("c")};
  for (const auto& id : ids) EXPECT_EQ(directory_->person(id).ok(), id != ids[1]);
}

TEST_F(Directories, AnApprovalCoversNeitherAChangedFormNorATakenName) {
  company("acme");
  const auto read = apply("b")->id;
  const auto changed = directory_->register_organisation(id_of("b"), {.name = "ACME"})->id;
  EXPECT_EQ(refused_as(directory_->decide(read, OrgState::approved, "")), ReasonCode::organisation_not_found);
  EXPECT_EQ(refused_as(directory_->decide(changed, OrgState::approved, "")), ReasonCode::organisation_exists);
  EXPECT_EQ(refused_as(directory_->decide(changed, OrgState::suspended, "")), ReasonCode::organisation_not_approved);
}

TEST_F(Directories, ALinkWorksOnceAndInTimeAndARefusalLeavesItUnused) {
  const auto organisation = company("a");
  company("b");
  const auto link = link_to(organisation)->secret;
  const auto late = link_to(organisation)->secret;
  EXPECT_EQ(refused_as(directory_->redeem(link, id_of("b"))), ReasonCode::in_organisation);
  EXPECT_FALSE(directory_->redeem(link)->is_administrator);
  EXPECT_EQ(refused_as(directory_->redeem(link)), ReasonCode::link_over);
  now_ms_ += 3'600'000;
  EXPECT_EQ(refused_as(directory_->redeem(late)), ReasonCode::link_over);
}

TEST_F(Directories, MembersAndLinksAreBounded) {
  open({.members_max = 2});
  const auto organisation = company("a");
  const std::vector links{link_to(organisation), link_to(organisation), link_to(organisation)};
  EXPECT_EQ(refused_as(links[2]), ReasonCode::links_limit);
  EXPECT_TRUE(directory_->redeem(links[0]->secret).ok());
  EXPECT_EQ(refused_as(directory_->redeem(links[1]->secret)), ReasonCode::members_limit);
}

TEST_F(Directories, AnAdministratorsLinksEndWithTheRole) {
  const auto organisation = company("a");
  const auto mei = directory_->redeem(link_to(organisation)->secret)->id;
  for (const bool removes : {false, true}) {
    ASSERT_TRUE(directory_->set_administrator(mei, true).ok());
    const auto link = link_to(organisation, mei)->secret;
    ASSERT_TRUE((removes ? directory_->remove(mei) : directory_->set_administrator(mei, false)).ok());
    EXPECT_EQ(refused_as(directory_->redeem(link)), ReasonCode::link_over);
  }
}

TEST_F(Directories, NoLinkSignsInAPersonOfAProvider) {
  const Link link{.kind = LinkKind::sign_in, .organisation = company("a"), .person = id_of("a")};
  EXPECT_EQ(refused_as(directory_->make_link(link, std::chrono::hours(1))), ReasonCode::has_provider);
}

TEST_F(Directories, JobsStayWithTheOrganisationThatAPersonLeaves) {
  const auto mei = directory_->redeem(link_to(company("a"))->secret, id_of("mei"))->id;
  const JobRequest job{.user = completed(caller_of_person(mei)).user};
  const Caller run{.user = job.user, .job = {.number = 1}};
  EXPECT_FALSE(completed(run).is_suspended);
  ASSERT_TRUE(directory_->remove(mei).ok());
  company("mei");
  EXPECT_FALSE(sees_job(completed(caller_of_person(mei)), {}, job));
  EXPECT_TRUE(speaks_for(completed(caller_of_person(id_of("a"))), {}, job));
  EXPECT_TRUE(completed(run).is_suspended);
}

TEST_F(Directories, NamesThatLookAlikeAreOneName) {
  for (const auto* name : {"Alpha Mail", "太湖（苏州）", "Café"}) company(name);
  const auto approval = [&](const char* name) {
    return refused_as(directory_->decide(apply(name)->id, OrgState::approved, ""));
  };
  for (const auto* name : {"\u0410lpha Mail", "AIpha Mail", "A1pha  Mail.", "ALPHA MAIL", "Al\u200bpha Mail",
                           "Ａｌｐｈａ Mail", "Alpha rnail", "太湖(苏州)", "CAFE\u0301"})
    EXPECT_EQ(approval(name), ReasonCode::organisation_exists) << name;
  for (const auto* name : {"Alpha Mall", "Alpha Mail 2", "大湖（苏州）"})
    EXPECT_EQ(approval(name), ReasonCode::none) << name;
}

}  // namespace
}  // namespace hansa::platform
