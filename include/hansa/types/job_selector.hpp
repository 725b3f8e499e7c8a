// JobSelector: which jobs a list shows, or an action applies to. Every command and every route selects with it.
//
// A job must meet each criterion that is not empty. It meets a list if it meets any item of that list.
// job_matching.hpp applies a selector, and src/api/json/selector_query.hpp writes it as the parameters of a request.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// A job counts as ended once its outputs are home.
enum class JobPhase : std::uint8_t { live, ended, any };
// Guests are the runs at this site for other origins.
enum class JobSource : std::uint8_t { any, own, guests };

struct JobSelector {
  using Words = std::vector<std::string>;

  JobPhase phase = JobPhase::live;
  JobSource source = JobSource::any;
  bool folds_arrays = false;    // an array is one row, without its tasks
  std::vector<JobName> jobs{};  // jobs, tasks, or arrays with their tasks; an empty site means this one

  Words users{};  // an organisation's id stands for all its people
  Words other_than_users{};
  Words names{};
  std::string search{};  // a part of the name or the id, in any case
  Words states{};
  Words accounted_states{};  // as Slurm's accounting names them
  WallTime from{};           // of the submission
  WallTime until{};
  WallTime ended_from{};  // a job that has not ended meets this one, and not the next
  WallTime ended_until{};

  Words accounts{};  // in any case
  Words qos{};       // in any case
  Words licenses{};
  Words reservations{};
  Words wckeys{};

  Words origins{};
  Words hosts{};
  Words sites{};              // a job's host, or its origin while it has none
  Words pools{};              // where a job is, or else the first pool that it asked for
  Words nodes{};              // sorted, since a range of nodes may be long
  bool as_submitted = false;  // `sites` also matches the origin, and `pools` every pool that the job asked for

  bool operator==(const JobSelector&) const = default;
};

}  // namespace hansa
