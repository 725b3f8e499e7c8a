#include "src/site/audit/audit_verify.hpp"

#include <optional>

#include "messages/site_files.hpp"
#include "src/site/audit/audit_folder.hpp"
#include "src/site/audit/audit_line.hpp"
#include "src/site/audit/seal.hpp"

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
                                            : Reason(ReasonCode::audit_line_incomplete);
      if (why.empty()) return success();
      return corrupt(
          {ReasonCode::audit_line_invalid, {{"path", path}, {"row", row}, {"line", next_.number}, {"why", why}}});
    });
  }

  const Verified& verified() const { return verified_; }

 private:
  Reason what_is_wrong(std::string_view text, std::uint64_t first_of_file) {
    const auto line = read_line(text);
    if (!line) return reason_of(line.error());
    if (verified_.lines == 0) {  // older files may have been taken away on purpose
      next_ = {.number = first_of_file, .before = line->link.before};
      verified_.first = first_of_file;
      if (first_of_file == 1 && !line->link.before.is_zero()) return ReasonCode::audit_line_not_first;
    }
    if (line->link.number != next_.number) {
      return Reason(ReasonCode::audit_line_out_of_order, {{"line", line->link.number}});
    }
    if (first_of_file != 0 && first_of_file != next_.number) return ReasonCode::audit_file_misnamed;
    if (line->link.before != next_.before) return ReasonCode::audit_line_changed;
    if (line->seal) {
      if (auto why = what_is_wrong_with(*line->seal); !why.empty()) return why;
    }
    count(line->seal.has_value());
    next_ = {.number = next_.number + 1, .before = hash_of(text)};
    return {};
  }

  Reason what_is_wrong_with(const ReadLine::Seal& seal) const {
    if (seal.site != site_)
      return Reason(ReasonCode::audit_seal_of_other_site, {{"other", seal.site.value}, {"site", site_.value}});
    const SealedPoint point{.site = site_, .number = next_.number, .before = next_.before, .at = seal.at};
    return check_seal(key_, point, seal.signature) ? Reason()
                                                   : Reason(ReasonCode::audit_seal_forged, {{"site", site_.value}});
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
  if (files.empty()) return not_found({ReasonCode::audit_log_empty, {{"folder", folder}}});
  Reader reader(site, key);
  for (const auto& file : files) {
    if (auto status = reader.read_file(file.path, file.first_line); !status) return status.error();
  }
  return reader.verified();
}

}  // namespace hansa::audit
