// The parameters of a request for the federation's capacity history, as the user typed them.
#pragma once

#include <string>

namespace hansa::history {

struct Question {
  std::string since = {}, until = {};              // see read_period()
  std::string site = {}, region = {}, model = {};  // empty ones don't filter
  bool sees_spending = false;
  bool wants_csv = false;
};

}  // namespace hansa::history
