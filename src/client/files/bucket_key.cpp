#include "src/client/files/bucket_key.hpp"

#include <set>
#include <sstream>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa::client {
namespace {

struct FoundKeys {
  std::set<std::string> ids, secrets;
  bool has_token = false;

  void add(const std::string& name, std::string value) {
    std::string letters;
    for (const unsigned char c : name) {
      if (std::isalpha(c) != 0) letters += static_cast<char>(std::tolower(c));
    }
    value.erase(0, value.find_first_not_of(" \t\"'"));
    value = value.substr(0, value.find_first_of(" \t\"'"));
    if (value.empty()) return;
    if (letters.ends_with("accesskeyid") || letters == "secretid") ids.insert(value);
    if (letters.ends_with("secretaccesskey") || letters.ends_with("accesskeysecret") || letters == "secretkey")
      secrets.insert(value);
    has_token = has_token || letters.ends_with("sessiontoken");
  }

  void add_row(const std::string& header, const std::string& row) {
    std::istringstream names(header), values(row);
    for (std::string name, value; std::getline(names, name, ',') && std::getline(values, value, ',');) add(name, value);
  }
};

}  // namespace

Result<BucketKey> parse_bucket_key(const std::string& bytes) {
  auto text = text_of_file(bytes);
  std::ranges::replace(text, '\r', '\n');
  FoundKeys found;
  std::istringstream lines(text);
  for (std::string line, header; std::getline(lines >> std::ws, line);) {
    const auto mark = line.find_first_of("=:,");
    if (line.starts_with('#') || line.starts_with(';') || mark == line.npos) continue;
    if (!header.empty()) {
      found.add_row(header, line);
    } else if (line[mark] == ',') {
      header = line;
    } else {
      found.add(line.substr(0, mark), line.substr(mark + 1));
    }
  }
  if (found.has_token)
    return usage_error(tr("the key file holds a session token, which expires: give a lasting read-only key"));
  if (found.ids.size() == 1 && found.secrets.size() == 1) return BucketKey{*found.ids.begin(), *found.secrets.begin()};
  return usage_error(
      tr("the key file must hold exactly one key, in the lines access_key_id = … and secret_access_key = …"));
}

}  // namespace hansa::client
