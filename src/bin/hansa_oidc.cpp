// hansa-oidc: what hansad starts for each step of a sign-in at an identity provider.
#include <unistd.h>

#include <iostream>
#include <iterator>

#include "src/platform/oidc/flows.hpp"

int main(int count, char**) {
  if (count > 1 || ::isatty(STDIN_FILENO) != 0) {
    std::cerr << "hansad starts hansa-oidc for a sign-in; don't start it yourself.\n";
    return 2;
  }
  std::cout << hansa::oidc::run_step({std::istreambuf_iterator<char>(std::cin), {}});
}
