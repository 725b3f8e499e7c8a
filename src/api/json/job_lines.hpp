// JobLines: writes jobs as lines of JSON that hold only the fields which a caller has named.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

template <class Subject>
struct JsonField {
  std::string_view name;
  nlohmann::ordered_json (*of)(const Subject&);
  bool is_optional = false;  // the whole object lacks it if it is null
};

// All fields of job_json(), and those fields of its "request" that every job has.
std::span<const JsonField<JobView>> job_view_fields();
std::span<const JsonField<JobRequest>> plain_request_fields();

class JobLines {
 public:
  // `names` is "all", or a list such as "id,state,request.nodes". A name that no job has is skipped.
  explicit JobLines(std::string_view names);

  // Unless all fields are wanted, those that are null, an empty text or an empty list are left out.
  std::string text_of(const std::vector<JobView>& jobs) const;

 private:
  struct Wanted {
    const JsonField<JobView>* field;
    std::vector<std::string> members;  // of an object; empty: all
  };

  nlohmann::ordered_json line_of(const JobView& job) const;

  bool wants_all_;
  std::vector<Wanted> wanted_;
};

}  // namespace hansa::gateway
