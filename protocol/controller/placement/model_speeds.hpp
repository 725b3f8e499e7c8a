// ModelSpeeds: how much faster jobs of one kind have run on one model than on another.
//
// A kind is a user's jobs of one size and one name, without its digits. A model counts as faster when three runs each
// on it and on the slowest model differ by a tenth, and by more than their scatter explains.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/job.hpp"

namespace hansa {

class ModelSpeeds {
 public:
  // Looks up a pool's model. Empty for a pool that is unknown now, or has no accelerators.
  using ModelOf = std::function<std::string(const SiteName& site, const std::string& pool)>;

  void learn(const JobRequest& request, const SiteName& host, const Outcome& outcome);
  // The speeds for this kind of job. Only models that have proved faster are listed.
  std::vector<ModelSpeed> of(const JobRequest& request, const ModelOf& model_of) const;

 private:
  // Sums over the logarithms of run times, in which older runs fade.
  struct Sample {
    double runs = 0, sum = 0, squares = 0;

    double mean() const { return sum / runs; }
    double variance_of_mean() const;
  };
  struct Kind {
    std::map<std::pair<SiteName, std::string>, Sample> by_pool;
    std::uint64_t last_run = 0;
  };

  std::map<std::string, Kind> kinds_;
  std::uint64_t runs_ = 0;
};

}  // namespace hansa
