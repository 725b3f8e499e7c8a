// What scores are made of: considerations as seconds.
#pragma once

#include "hansa/score.hpp"

namespace hansa {

// Users ask for more time than they use; a job is expected to use this part of its limit.
inline constexpr double expected_use_of_limit = 0.5;

// How long the job is expected to run there.
double run_seconds(const Option& option, const JobRequest& request);
// What it is expected to cost there, in the sites' unit of money.
double expected_cost(const Option& option, const JobRequest& request);

ScoreTerm start_term(const Option& option);
ScoreTerm reputation_term(const Option& option);
ScoreTerm transfer_term(const Option& option);
ScoreTerm run_term(const Option& option, const JobRequest& request);

// By the cost, or by the CO2 for a job that prefers the greenest; among equals by the expected end.
ScoreCard card_by_figure(const Option& option, const JobRequest& request);

}  // namespace hansa
