#include "src/clients/command/files/bucket_key.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/csv_reader.hpp"
#include "src/base/text/split.hpp"

namespace hansa::client {
namespace {

enum class KeyPart { none, id, secret, token };

KeyPart key_part_called(std::string_view name) {
  std::string letters;
  for (const unsigned char c : name) {
    if (std::isalpha(c) != 0) letters += static_cast<char>(std::tolower(c));
  }
  if (letters.ends_with("accesskeyid") || letters == "secretid") return KeyPart::id;
  if (letters.ends_with("secretaccesskey") || letters.ends_with("accesskeysecret") || letters == "secretkey")
    return KeyPart::secret;
  return letters.ends_with("sessiontoken") ? KeyPart::token : KeyPart::none;
}

struct FoundKeys {
  std::set<std::string> ids, secrets;
  bool has_token = false;

  void add(std::string_view name, std::string value) {
    value.erase(0, value.find_first_not_of(" \t\"'"));
    value = value.substr(0, value.find_first_of(" \t\"'"));
    if (value.empty()) return;
    const auto part = key_part_called(name);
    if (part == KeyPart::id) ids.insert(value);
    if (part == KeyPart::secret) secrets.insert(value);
    has_token = has_token || part == KeyPart::token;
  }

  // False if a row's cells don't fit below the header. Its columns may then have shifted.
  bool add_rows(const std::vector<std::string>& header, char separator, std::string_view rest) {
    while (!rest.empty()) {
      const bool is_comment = rest.starts_with('#') || (rest.starts_with(';') && separator != ';');
      auto row = take_csv_record(rest, separator, !is_comment);
      rest.remove_prefix(std::min<std::size_t>(1, rest.size()));
      if (is_comment || row.cells == header) continue;
      while (row.cells.size() > header.size() && row.cells.back().empty()) row.cells.pop_back();
      if (row.mistake != CsvRecord::none || row.cells.size() > header.size()) return false;
      for (std::size_t i = 0; i < row.cells.size(); ++i) add(header[i], row.cells[i]);
    }
    return true;
  }
};

// Returns the line's cells if it is a CSV header with columns for a key's id and secret, and otherwise nothing.
std::vector<std::string> key_header_in(std::string_view line, char separator) {
  auto cells = take_csv_record(line, separator).cells;
  const auto has = [&](KeyPart part) { return std::ranges::count(cells, part, key_part_called) > 0; };
  if (separator == ' ' || !has(KeyPart::id) || !has(KeyPart::secret)) cells.clear();
  return cells;
}

}  // namespace

Result<BucketKey> parse_bucket_key(const std::string& bytes) {
  if (bytes.size() >= 65'536) return usage_error(tr("a key file must be smaller than 64 KiB: check its name"));
  const auto text = text_of_file(bytes);
  FoundKeys found;
  for (std::string_view rest = text; !rest.empty();) {
    const auto whole = rest.substr(0, rest.find_first_of("\r\n"));
    rest.remove_prefix(std::min(whole.size() + 1, rest.size()));
    const auto line = trimmed(whole);
    const auto separator = csv_separator_of(whole);
    if (line.starts_with('#') || line.starts_with("; ")) continue;
    if (const auto header = key_header_in(whole, separator); !header.empty()) {
      if (found.add_rows(header, separator, rest)) break;
      return usage_error(
          tr("a line of the key file has more cells than its header, or lacks a closing quote: put a "
             "value that holds '{}' in quotes",
             std::string(1, separator)));
    }
    const auto mark = line.find_first_of("=:");
    if (mark != std::string_view::npos && !line.starts_with(';'))
      found.add(line.substr(0, mark), std::string(line.substr(mark + 1)));
  }
  if (found.has_token)
    return usage_error(tr("the key file holds a session token, which expires: give a lasting read-only key"));
  if (found.ids.size() == 1 && found.secrets.size() == 1) return BucketKey{*found.ids.begin(), *found.secrets.begin()};
  return usage_error(
      tr("the key file must hold exactly one key, in the lines access_key_id = … and secret_access_key = …"));
}

}  // namespace hansa::client
