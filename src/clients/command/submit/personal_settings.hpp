// The settings and libraries in a user's home folder that programs read without being told, such as ~/.Rprofile.
//
// They come from a list of known names. A pattern such as ".*rc" would also find files with passwords in a syntax that
// Hansa does not know. A setting that the list lacks is noticed when a run misses it (missed_plan.hpp).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::client {

struct PersonalSetting {
  std::string path;
  std::string_view programs = {};  // the programs that read it, between spaces; "python" stands for any version
  bool is_library = false;         // it may be large, and is not searched for passwords
};

// The known settings and libraries that exist in this home folder.
std::vector<PersonalSetting> personal_settings_in(const std::string& home);

// Whether the path lies in the home folder, and one of its parts there begins with a dot.
bool is_hidden_in_home(const std::string& path, const std::string& home);
// Whether a program keeps its user's earlier input in this file.
bool is_history(const std::string& path);
// Whether a small file of settings, or a file in such a folder, has a password or a token in it. This is stricter than
// has_written_keys(), because it also knows assignments in R, Perl and Python.
bool setting_has_keys(const std::string& path);

// Whether a mount of the setting would be small, and would not keep a job at home by a link that leads out of it.
bool is_small_and_whole(const std::string& path);

}  // namespace hansa::client
