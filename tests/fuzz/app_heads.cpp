// The heads of requests to a job's page, and of the job's responses.
#include "src/gateway/apps/app_heads.hpp"

#include "src/gateway/apps/app_origins.hpp"
#include "src/gateway/serving/service_heads.hpp"
#include "tests/fuzz/fuzz.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hansa::gateway;
  using hansa::fuzz::promise;
  const std::string text(hansa::fuzz::text_of(data, size));
  AppOrigins apps("apps.example", "secret");
  apps.listens_at(443, true);
  (void)apps.label_in(text);
  const AppRequest request{"GET", "/", false, {{"Host", "a"}, {"Origin", text}, {"Cookie", text}}};
  (void)request.is_foreign();
  (void)request.head_for_job();
  promise(!apps.open_cookie(request.cookie()), "only the site makes cookies");
  const AppRequest call{"GET", "/serve/a/b" + text, false, {{"Sec-WebSocket-Protocol", text}}};
  (void)route_of(call, "/serve/a/b");
  (void)head_for_service(call, {"/serve/a/b", service_key_in(call)});
  promise(BodyEnd::after_chunks().take(text) <= text.size(), "a body has only bytes that came");
  if (const auto served = response_of_service(text, request, {"/serve/a/b"}))
    promise(!served->head.contains("\nSet-Cookie:"), "a service sets no cookie for the page");
  if (const auto response = response_for_browser(text)) {
    const auto& head = response->head;
    promise(head.find("\n\r\n") + 3 == head.size() && head.find("\n\n") == head.npos, "a job can't end the head early");
    promise(head.find("\nClear-Site-Data:") == head.npos, "a job clears no other origin");
  }
  return 0;
}
