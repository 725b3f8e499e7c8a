// Names for threads, as top, gdb and perf show them. A thread without its own has the name of the one that started it.
#pragma once

#include <sys/prctl.h>

#include <string>
#include <string_view>
#include <utility>

namespace hansa {

// Linux keeps only the first 15 bytes of the name.
inline void name_this_thread(std::string_view name) {
  ::prctl(PR_SET_NAME, std::string(name).c_str());
}

// Wraps the function that a new thread runs: std::thread(named_thread("audit log", [this] { work(); })).
template <class Work>
auto named_thread(std::string_view name, Work work) {
  return [name = std::string(name), work = std::move(work)]() mutable {
    name_this_thread(name);
    return work();
  };
}

}  // namespace hansa
