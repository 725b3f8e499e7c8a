#include "src/gateway/jobs/home_provisions.hpp"

#include <gmock/gmock.h>

#include "hansa/types/site_abilities.hpp"

namespace hansa::gateway {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// A site that has everything.
class FullHome final : public Provider {
 public:
  explicit FullHome(std::string zone) : zone_(std::move(zone)) {}

  std::string first_lacking(const std::vector<std::string>&) const override { return {}; }
  std::string time_zone() const override { return zone_; }
  std::string mpi_default() const override { return "pmix"; }

 private:
  std::string zone_;
};

JobForm settled_at(const std::string& zone, std::map<std::string, std::string> variables, JobForm form = {}) {
  form.request.user = "ana";
  form.payload.environment = std::move(variables);
  settle_provisions(SiteName{"home"}, FullHome(zone), true, form);
  return form;
}

TEST(HomeProvisions, AJobInUtcAndTheCLocaleAsksNothingOfAHost) {
  for (const char* locale : {"", "C", "POSIX", "C.UTF-8", "C.utf8"}) {
    const auto form = settled_at("UTC", {{"LANG", locale}});
    EXPECT_EQ(form.request.wishes, PlacementWishes()) << locale;
    EXPECT_EQ(form.payload.environment.at("TZ"), "UTC");
  }
}

TEST(HomeProvisions, AnOlderHostMayTakeAJobForItsZoneButNotForItsLocale) {
  const auto zoned = settled_at("Asia/Shanghai", {});
  EXPECT_THAT(zoned.request.wishes.provisions, ElementsAre("zone:Asia/Shanghai"));
  EXPECT_THAT(zoned.request.wishes.host_labels, IsEmpty());
  EXPECT_THAT(settled_at("UTC", {{"LC_TIME", "de_DE.UTF-8"}}).request.wishes.host_labels,
              ElementsAre(checks_provisions_label));
}

TEST(HomeProvisions, AZoneWithoutANameKeepsTheJobFromEveryHost) {
  const auto form = settled_at(unnamed_zone, {});
  EXPECT_THAT(form.request.wishes.provisions, ElementsAre("zone:?"));
  EXPECT_THAT(form.request.wishes.host_labels, ElementsAre(checks_provisions_label));
}

TEST(HomeProvisions, AFileThatTheJobBringsIsNotAskedOfAHost) {
  JobForm form;
  form.request.home.edit().mounts = {{.path = "/usr/local/share/grids"}};
  form = settled_at("UTC", {{system_files_variable, "a\t/usr/local/share/grids/a\nb\t/usr/share/proj/b\n"}}, form);
  EXPECT_THAT(form.request.wishes.provisions, ElementsAre("path:/usr/share/proj/b"));
}

TEST(HomeProvisions, AJobInAnImageNeedsOnlyItsRanks) {
  JobForm form;
  form.request.volumes = {{.kind = VolumeKind::image}};
  form.payload.passed_through.words["ntasks"] = "2";
  form = settled_at("Asia/Shanghai", {{"LANG", "en_US.UTF-8"}, {"ASE_ESPRESSO_COMMAND", "srun pw.x"}}, form);
  EXPECT_THAT(form.request.wishes.provisions, IsEmpty());
  EXPECT_FALSE(form.payload.environment.contains("TZ"));
  EXPECT_THAT(form.request.wishes.host_labels, ElementsAre("mpi:pmix"));
}

}  // namespace
}  // namespace hansa::gateway
