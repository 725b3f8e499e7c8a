// What decided between two offers, for `hansa why`.
//
// A score is a sum of terms, and an offer wins by whichever term puts it furthest ahead. The start is only one of them.
#pragma once

#include <string>

#include "hansa/score.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/reason.hpp"

namespace hansa {

struct ScoredOffer {
  Option option;
  ScoreCard card;
};

// "19.52 CNY". Less than one unit of the currency keeps its digits, since cents might say nothing of it.
std::string cost_in_sentence(Amount cost, const std::string& currency);

// Names the consideration by which `winner` beats `loser`. The loser must not rank better.
Reason what_decided(const ScoredOffer& winner, const ScoredOffer& loser, const JobRequest& request,
                    const std::string& currency);

}  // namespace hansa
