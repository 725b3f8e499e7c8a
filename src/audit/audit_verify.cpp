#include "src/audit/audit_verify.hpp"

#include <optional>

#include "src/audit/audit_folder.hpp"
#include "src/audit/audit_line.hpp"
#include "src/audit/seal.hpp"

namespace hansa::audit {
namespace {

class Reader {
 public:
  Reader(const SiteName& site, const IdentityKey& key) : site_(site), key_(key) {}

  Status read_file(const std::string& path, std::uint64_t first_line) {
    std::uint64_t row = 0;
    return read_lines(path, [&](std::string_view line) -> Status {
      ++row;
      const auto why = line.ends_with('\n') ? what_is_wrong(line.substr(0, line.size() - 1), row == 1 ? first_line : 0)
                                            : "it is incomplete";
      if (why.empty()) return success();
      return corrupt(path + ":" + std::to_string(row) + ": line " + std::to_string(next_.number) +
                     " of the audit log is invalid: " + why);
    });
  }

  const Verified& verified() const { return verified_; }

 private:
  std::string what_is_wrong(std::string_view text, std::uint64_t first_of_file) {
    const auto line = read_line(text);
    if (!line) return line.error().text;
    if (verified_.lines == 0) {  // older files may have been taken away on purpose
      next_ = {.number = first_of_file, .before = line->link.before};
      verified_.first = first_of_file;
      if (first_of_file == 1 && !line->link.before.is_zero()) return "it is the first line, but names a line before it";
    }
    if (line->link.number != next_.number) {
      return "it has the number " + std::to_string(line->link.number) + ": lines are missing or out of order";
    }
    if (first_of_file != 0 && first_of_file != next_.number) return "its file name has another line number";
    if (line->link.before != next_.before) return "the line before it was changed or replaced";
    if (line->seal) {
      if (auto why = what_is_wrong_with(*line->seal); !why.empty()) return why;
    }
    count(line->seal.has_value());
    next_ = {.number = next_.number + 1, .before = hash_of(text)};
    return {};
  }

  std::string what_is_wrong_with(const ReadLine::Seal& seal) const {
    if (seal.site != site_) return "its seal is from " + seal.site.value + ", not from " + site_.value;
    const SealedPoint point{.site = site_, .number = next_.number, .before = next_.before, .at = seal.at};
    return check_seal(key_, point, seal.signature) ? "" : "its seal was not signed with the key of " + site_.value;
  }

  void count(bool is_seal) {
    ++verified_.lines;
    verified_.unsealed = is_seal ? 0 : verified_.unsealed + 1;
    if (is_seal) ++verified_.seals;
  }

  const SiteName& site_;
  const IdentityKey& key_;
  Link next_;
  Verified verified_;
};

}  // namespace

Result<Verified> verify_book(const std::string& folder, const SiteName& site, const IdentityKey& key) {
  const auto files = files_in(folder);
  if (files.empty()) return not_found("there is no audit file with any line in " + folder);
  Reader reader(site, key);
  for (const auto& file : files) {
    if (auto status = reader.read_file(file.path, file.first_line); !status) return status.error();
  }
  return reader.verified();
}

}  // namespace hansa::audit
