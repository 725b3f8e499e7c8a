// hansa-launcher: in the archive, a copy of it stands in for each program that needs shared libraries. It starts that
// program with the newer of the system's glibc and the archive's, since the system's NSS modules fail with an older
// one. It sets no variable, so that children inherit nothing. deploy/packages/libraries.sh describes the folders.
#include <gnu/lib-names.h>
#include <gnu/libc-version.h>
#include <unistd.h>

#include <cstdio>
#include <cstring>
#include <fstream>

#include "src/base/os/helper_path.hpp"
#include "src/base/os/words.hpp"

namespace {

// Searches the dynamic loader's file for its --version text. Empty before glibc 2.33, which had no such text.
std::string system_glibc_version() {
  constexpr std::string_view label = " release version ";
  for (const char* path : {"/lib64/" LD_SO, "/lib/" LD_SO}) {
    std::ifstream loader(path);
    for (std::string line; std::getline(loader, line);) {
      if (const auto at = line.find(label); at != std::string::npos) return line.substr(at + label.size());
    }
  }
  return {};
}

int start(const std::string& program, const std::vector<std::string>& words) {
  ::execv(program.c_str(), hansa::c_strings(words).data());
  std::fprintf(stderr, "hansa: can't start %s (%s): keep the unpacked archive whole, and link to its programs\n",
               program.c_str(), std::strerror(errno));
  return 127;
}

}  // namespace

int main(int argc, char** argv) {
  const auto own = hansa::running_file();
  if (own.empty() || argc == 0) return std::fputs("hansa: can't find its own folder: mount /proc\n", stderr), 127;
  const std::string folder = own.parent_path(), name = own.filename();
  std::vector<std::string> words(argv, argv + argc);
  if (::strverscmp(system_glibc_version().c_str(), ::gnu_get_libc_version()) >= 0)
    return start(folder + "/with-system-glibc/" + name, words);
  // Use $ORIGIN, because the folder's real path could contain a colon, at which the loader would split it.
  words.insert(words.begin() + 1, {"--library-path", "$ORIGIN/glibc", "--argv0", argv[0], folder + "/dynamic-" + name});
  return start(folder + "/with-own-glibc/" + name, words);
}
