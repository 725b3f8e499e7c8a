#include "src/clients/command/watch/system_files.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include "hansa/types/letter_case.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/subprocess.hpp"

namespace hansa::client {
namespace {

bool is_font_file(const std::filesystem::path& file) {
  return is_among(in_lower_case(file.extension().string()), " .ttf .ttc .otf .otc .pfb .t1 .woff .woff2 ");
}

// Whether a host may have its own version of this file, such as a library, a locale or a plugin of srun. Programs are
// checked separately.
bool differs_between_hosts(const std::filesystem::path& file) {
  const std::string name = file.filename();
  return (name.starts_with("lib") && name.contains(".so")) || name.ends_with(".cache") || name.ends_with(".pth") ||
         std::any_of(file.begin(), file.end(), [](const auto& part) {
           return is_among(part.native(),
                           " bin sbin locale gconv fontconfig terminfo zoneinfo hansa slurm slurm-wlm ") ||
                  is_among(part.extension().native(), " .dist-info .egg-info ");
         });
}

// Python reads a/__pycache__/b.cpython-311.pyc in place of a/b.py.
std::filesystem::path source_of_compiled(const std::filesystem::path& file) {
  if (file.parent_path().filename() != "__pycache__") return file;
  return file.parent_path().parent_path() / file.stem().replace_extension(".py");
}

// Maps each file to its package. rpm prints a line for every file; dpkg prints "package:arch: file" for known ones.
std::map<std::string, std::string> packages_of(const std::vector<std::string>& files) {
  const auto ask = [&](std::vector<std::string> words) {
    words.insert(words.end(), files.begin(), files.end());
    return split_at_any(printed_by(std::move(words), std::chrono::minutes(1)).value_or(""), "\n");
  };
  std::map<std::string, std::string> packages;
  if (files.empty()) return packages;
  for (const auto& line : ask({"dpkg-query", "--search"})) {
    if (const auto at = line.find(": /"); at != std::string::npos)
      packages[line.substr(at + 2)] = line.substr(0, line.find_first_of(":,"));
  }
  const auto names = packages.empty() ? ask({"rpm", "-qf", "--qf", "%{NAME}\n"}) : std::vector<std::string>();
  for (std::size_t i = 0; i < names.size() && names.size() == files.size(); ++i) {
    if (names[i].find(' ') == std::string::npos) packages[files[i]] = names[i];
  }
  return packages;
}

}  // namespace

std::set<std::pair<std::string, std::string>> name_system_files(const std::set<std::string>& read) {
  constexpr std::size_t files_max = 5'000;  // the files must fit on one command line
  std::set<std::pair<std::string, std::string>> named;
  std::vector<std::string> files;
  for (const auto& path : read) {
    const auto file = source_of_compiled(path);
    if (!path.starts_with("/usr/") || path.find_first_of("\t\n") != std::string::npos) continue;
    if (is_font_file(file)) {
      named.emplace("the font " + file.stem().string(), path);
    } else if (!differs_between_hosts(file) && files.size() < files_max && ::access(file.c_str(), F_OK) == 0) {
      files.push_back(file);
    }
  }
  auto packages = packages_of(files);
  for (const auto& file : files) {
    const auto folder = file.substr(0, file.rfind('/'));
    const auto whole = packages[file].empty() ? "a file of " + folder : "the package " + packages[file];
    named.emplace(whole, file);
  }
  return named;
}

}  // namespace hansa::client
