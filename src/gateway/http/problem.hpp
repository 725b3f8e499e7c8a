// What went wrong, as RFC 9457 says it: {"type", "title", "status", "detail", "kind", "code", "values"}.
//
// `kind` is the ErrorKind in a word, from which the command takes its exit code; `detail` is the one sentence, and
// `code` and `values` say the same for programs.
#pragma once

#include <string_view>

#include "hansa/types/reason.hpp"
#include "src/gateway/http/http.hpp"

namespace hansa::gateway {

HttpResponse problem(unsigned status, std::string_view kind, const Reason& why);
HttpResponse problem(const Error& error);

std::string_view kind_word(ErrorKind kind);  // "not_found"
// A share is used up. `what` is a plural: "uploads".
HttpResponse too_many_at_once(unsigned status, std::string_view what);

}  // namespace hansa::gateway
