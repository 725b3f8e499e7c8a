// KeyDoubt: a note in the state folder that peers may expect another transport key, after a restore or a rotation.
#pragma once

#include <fstream>
#include <string>

#include "src/base/os/replace_file.hpp"

namespace hansa {

class KeyDoubt {
 public:
  explicit KeyDoubt(const std::string& state_folder) : path_(state_folder + "/key_in_doubt") {}

  void note_restore() const { replace_file(path_, "restored\n", {.is_synced = true}); }
  // Until a rotation is finished, the site is in the position of a restored one: peers may know a newer key.
  void note_announcement() const { note_restore(); }
  void note_rotation() const { replace_file(path_, "rotated\n", {.is_synced = true}); }
  void note_settled() const { replace_file(path_, "settled\n", {}); }

  bool exists() const { return !cause().empty(); }
  // True once one peer has accepted the key. Other peers may still lack it.
  bool is_settled() const { return cause() == "settled"; }
  // True after a restore or an unfinished rotation. Only then may a peer's report change the key.
  bool may_be_retired() const { return cause() == "restored"; }

 private:
  std::string cause() const {
    std::string word;
    std::ifstream(path_) >> word;
    return word;
  }

  std::string path_;
};

}  // namespace hansa
