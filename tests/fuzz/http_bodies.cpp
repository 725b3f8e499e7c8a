// What users send: addresses, jobs in JSON, manifests, bills, amounts, and job names. The first byte says which.
#include <nlohmann/json.hpp>
#include <sstream>

#include "src/api/bills/bill_file.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_manifest.hpp"
#include "src/gateway/http/http.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const auto text = fuzz::text_of(data + 1, size - 1);
  const gateway::JobFormContext context{.site = {"wujiang"}, .store = {}, .caller = {.user = "ana"}};
  if (data[0] % 4 == 0) {
    gateway::HttpRequest request;
    if (gateway::parse_target(text, request)) {
      fuzz::promise(request.path.find('\0') == std::string::npos, "no path holds a NUL");
    }
  } else if (data[0] % 4 == 1) {
    const auto job = gateway::parse_job(text, context);
    if (job) fuzz::promise(job->request.user == "ana", "a user submits in their own name");
  } else if (data[0] % 4 == 2) {
    const auto value = nlohmann::json::parse(text, nullptr, false);
    if (!value.is_discarded()) (void)gateway::read_manifest(value);
    std::istringstream file{std::string(text)};
    (void)billing::verify_bill(file, {});
  } else {
    (void)gateway::read_job_name(text, context.site);
    (void)parse_array(text);
    (void)parse_pool(text);
    Month month = 0;
    (void)gateway::read_month(std::string(text), month);
    if (const auto amount = parse_amount(text))
      fuzz::promise(*parse_amount(format_amount(*amount)) == *amount, "an amount reads back as it is written");
  }
  return 0;
}
