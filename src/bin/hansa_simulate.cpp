// hansa-simulate: what `hansa simulate` starts. Everything is in src/simulator/replay.
#include <algorithm>

#include "src/simulator/replay/command.hpp"

int main(int count, char** words) {
  return hansa::replay::run_command({words + std::min(1, count), words + count});
}
