#include "src/clients/command/text/output.hpp"

#include <cerrno>
#include <cstdio>

#include "hansa/types/utf8.hpp"

namespace hansa::client {
namespace {

struct Output {
  std::string speaker = "hansa";
  int error = 0;  // the first write error; stdio drops what it failed to write, and the next flush succeeds
  std::string* diverted = nullptr;
  bool withholds = false;
  std::vector<std::string> withheld;
};

Output& output() {
  static Output of_process;
  return of_process;
}

void note_output_error() {
  if (output().error == 0 && std::ferror(stdout) != 0) output().error = errno == 0 ? EIO : errno;
}

}  // namespace

void print(std::string_view text) {
  if (output().diverted != nullptr) {
    output().diverted->append(text);
    return;
  }
  std::fwrite(text.data(), 1, text.size(), stdout);
  note_output_error();
}

void divert_output(std::string* text) {
  output().diverted = text;
}

int flush_output() {
  std::fflush(stdout);
  note_output_error();
  return output().error;
}

void forget_output_error() {
  std::clearerr(stdout);
  output().error = 0;
}

void set_program_name(std::string name) {
  output().speaker = std::move(name);
}

const std::string& speaker() {
  return output().speaker;
}

void complain(std::string_view text) {
  flush_output();
  std::fprintf(stderr, "%s: %s\n", speaker().c_str(), std::string(text).c_str());
}

void remark(std::string_view text) {
  if (!withholds_remarks()) return complain(text);
  output().withheld.push_back(shown_as_utf8(text));
}

void withhold_remarks() {
  output().withholds = true;
}

bool withholds_remarks() {
  return output().withholds;
}

const std::vector<std::string>& withheld_remarks() {
  return output().withheld;
}

}  // namespace hansa::client
