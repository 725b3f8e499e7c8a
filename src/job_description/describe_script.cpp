#include "src/job_description/describe_script.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/job.hpp"
#include "src/api/json_common.hpp"
#include "src/job_description/gather_form.hpp"
#include "src/job_description/script_paths.hpp"
#include "src/job_description/submit_json.hpp"

namespace hansa::client {

Result<std::string> describe_script(std::string text) {
  const char* const no_variables[] = {nullptr};
  const auto work = script_of_text(std::move(text), {.default_name = "script", .environment = no_variables});
  if (!work) return work.error();
  auto form = gather_form(*work, [](SubmitForm&) { return success(); });
  if (!form) return form.error();
  if (auto checked = check_streams(*form); !checked) return checked.error();
  const auto shape = shape_of(*form);
  if (!shape) return shape.error();
  const auto array = form->array.empty() ? Result<ArraySpec>(ArraySpec{}) : parse_array(form->array);
  if (!array) return array.error();
  auto job = job_json(*work, *form, *shape);
  if (needs_pmi(work->script)) job["needs"]["pmi"] = true;
  auto warnings = nlohmann::ordered_json::array();
  if (const auto warning = describe_limited_options(*form); !warning.empty()) warnings.push_back(warning);
  return gateway::to_text({{"job", job},
                           {"tasks", std::max<std::size_t>(1, array->tasks.size())},
                           {"warnings", warnings},
                           {"inputs", form->inputs}});
}

}  // namespace hansa::client
