#include "src/backends/slurm/partition_rules.hpp"

#include <gtest/gtest.h>

namespace hansa::slurm {
namespace {

class PartitionRulesTest : public ::testing::Test {
 protected:
  PartitionRulesTest() {
    rules.read_configuration(
        "AccountingStorageEnforce = associations,qos\nJobSubmitPlugins = (null)\nSLURM_VERSION = 20.11.4");
    rules.read_associations(
        "Association Records\n"
        "ClusterName=a Account=optics UserName= Partition= ParentAccount=physics(2) DefAssoc=No\n"
        "ClusterName=a Account=optics UserName=ana(1000) Partition= ParentAccount= DefAssoc=Yes\n"
        "ClusterName=a Account=art UserName=ana(1000) Partition=other ParentAccount= DefAssoc=No\n");
  }
  std::string rule(const std::string& keys, const Applicant& job) {
    rules.read_partitions("PartitionName=p " + keys + " State=UP\n");
    return rules.rule_against(job, "p");
  }

  AccessRules rules;
  const Applicant ana{.user = "ana", .groups = {"domain users"}};
  const Applicant unknown{.user = "nobody", .submits_itself = false};
};

TEST_F(PartitionRulesTest, AGroupMayHaveBlanksInItsName) {
  EXPECT_EQ(rule("AllowGroups=staff,domain users", ana), "");
  EXPECT_EQ(rule("AllowGroups=domain admins", ana), "AllowGroups");
}

TEST_F(PartitionRulesTest, AnUnknownUserGetsNothingThatIsRoots) {
  EXPECT_EQ(rule("AllowGroups=ALL AllowAccounts=ALL AllowQos=ALL RootOnly=NO", unknown), "");
  EXPECT_EQ(rule("RootOnly=YES", unknown), "RootOnly");
  EXPECT_EQ(rule("AllowAccounts=root", unknown), "AllowAccounts");
  EXPECT_EQ(rule("AllowQos=admin", unknown), "AllowQos");
  EXPECT_EQ(rule("ReqResv=YES", unknown), "ReqResv");
}

TEST_F(PartitionRulesTest, TheLastAccountThatTheOperatorNamesCounts) {
  auto job = unknown;
  job.options = {"--account=site", "-A", "Guests"};
  EXPECT_EQ(rule("DenyAccounts=site", job), "");
  EXPECT_EQ(rule("DenyAccounts=guests", job), "DenyAccounts");
}

TEST_F(PartitionRulesTest, NewerVersionsAllowTheAccountsBelowAnAllowedOne) {
  EXPECT_EQ(rule("AllowAccounts=optics", ana), "");
  EXPECT_EQ(rule("AllowAccounts=physics", ana), "AllowAccounts");
  rules.read_configuration("SLURM_VERSION = 24.11.5");
  EXPECT_EQ(rule("AllowAccounts=physics", ana), "");
}

TEST_F(PartitionRulesTest, AnAssociationForAnotherPartitionDoesNotCount) {
  EXPECT_EQ(rule("", {.user = "ana", .options = {"--account=art"}}), "AccountingStorageEnforce");
}

TEST_F(PartitionRulesTest, AQosThatIsNotCertainIsLeftToSlurm) {
  EXPECT_EQ(rule("AllowQos=high", ana), "");
  rules.read_default_qos("ana|optics||low|high,low\n");
  EXPECT_EQ(rule("AllowQos=high", ana), "AllowQos");
  rules.read_configuration("JobSubmitPlugins = lua");
  EXPECT_EQ(rule("AllowQos=high", ana), "");
}

}  // namespace
}  // namespace hansa::slurm
