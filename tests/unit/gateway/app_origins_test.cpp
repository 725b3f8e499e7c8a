// The addresses of jobs' pages, and how long their tickets last.
#include "src/gateway/apps/app_origins.hpp"

#include <gtest/gtest.h>

namespace hansa::gateway {
namespace {

TEST(AppOrigins, AnAddressHasTheDaemonsPortUnlessAProxyIsInFront) {
  for (const auto& [domain, with_tls, start] : {std::tuple{"apps.localhost", false, "http://a.apps.localhost:7780/"},
                                                {"Apps.example", true, "https://a.apps.example:7780/"},
                                                {"apps.example", false, "https://a.apps.example/"},
                                                {"apps.example:8443", true, "https://a.apps.example:8443/"}}) {
    AppOrigins apps(domain, "secret");
    apps.listens_at(7780, with_tls);
    EXPECT_TRUE(apps.make_ticket("a", {}, {}).starts_with(start)) << start;
  }
  AppOrigins none("", "secret");
  none.listens_at(7780, true);
  EXPECT_FALSE(none.are_served());
}

TEST(AppOrigins, ATicketOpensItsOwnOriginWithinHalfAMinute) {
  AppOrigins apps("apps.example", "secret");
  const AppGrant grant{"wujiang-1", "web", "Bearer token"};
  const AppOrigins::Time made;
  const auto url = apps.make_ticket("a", grant, made);
  const auto ticket = url.substr(url.find('=') + 1);
  EXPECT_FALSE(apps.use_ticket("b", ticket, made));
  EXPECT_FALSE(apps.use_ticket("a", "", made));
  EXPECT_FALSE(apps.use_ticket("a", ticket, made + std::chrono::seconds(31)));
  const auto cookie = apps.use_ticket("a", ticket, made + std::chrono::seconds(29)).value_or("");
  EXPECT_EQ(apps.open_cookie(cookie), grant);
  EXPECT_FALSE(AppOrigins("apps.example", "of another site").open_cookie(cookie));
}

}  // namespace
}  // namespace hansa::gateway
