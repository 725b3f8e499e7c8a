// hansa-simulate: what `hansa simulate` starts. Everything is in src/replay.
#include <algorithm>

#include "src/replay/command.hpp"

int main(int count, char** words) {
  return hansa::replay::run_command({words + std::min(1, count), words + count});
}
