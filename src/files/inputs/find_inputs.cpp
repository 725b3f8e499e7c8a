#include "src/files/inputs/find_inputs.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <optional>
#include <system_error>

#include "messages/inputs.hpp"
#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/link_rewrite.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// A folder to walk: `folder` is its real path on disk, and `below` is the path under which the bundle has its files.
struct Place {
  std::string folder;
  std::string below;
  std::vector<std::string> passed;  // folders that hold the links which led here

  std::string within(const std::string& path) const { return below.empty() ? path : path.substr(below.size() + 1); }
  std::string on_disk(const std::string& path) const { return folder + '/' + within(path); }
};

struct Link {
  std::size_t place = 0;
  ManifestEntry entry;
  bool selected = true;  // false: no glob selects the link itself, but one may select paths below it
};

bool is_within(const std::string& path, const std::string& folder) {
  return path == folder || folder == "/" || (path.starts_with(folder) && path[folder.size()] == '/');
}

// Folders before what is in them, and each folder's names in order, as a walk finds them.
bool comes_before(const ManifestEntry& a, const ManifestEntry& b) {
  const auto rank = [](char c) { return c == '/' ? 0 : static_cast<int>(static_cast<unsigned char>(c)) + 1; };
  return std::lexicographical_compare(a.path.begin(), a.path.end(), b.path.begin(), b.path.end(),
                                      [&](char x, char y) { return rank(x) < rank(y); });
}

class Finder {
 public:
  Finder(const std::string& folder, const std::vector<Glob>& globs, const InputOptions& options)
      : globs_(globs), options_(options), ignore_(folder), glob_used_(globs.size(), false) {}

  Result<FoundInputs> run(const std::string& folder) {
    places_.push_back({folder, "", {}});
    auto tree = walk(places_.front());
    if (!tree.ok()) return usage_error(reason_of(tree.error()));
    if (!ignore_.problem().ok()) return ignore_.problem().error();
    for (const auto& refused : tree->refused) {
      if (refused.path.empty()) return refusal({ReasonCode::or_leave_some_out, {{"why", refused.why}}});
      if (refused.unreadable) return refusal({ReasonCode::make_it_readable, {{"why", refused.why}}});
    }
    if (auto fits = check_bytes(*tree); !fits.ok()) return fits.error();
    take(0, std::move(*tree));
    for (; !links_.empty(); links_.pop_front()) settle(links_.front());
    if (!ignore_.problem().ok()) return ignore_.problem().error();
    if (auto all = check_globs(folder); !all.ok()) return all.error();
    std::sort(found_.entries.begin(), found_.entries.end(), comes_before);
    return std::move(found_);
  }

 private:
  Result<WalkedTree> walk(const Place& place) {
    const auto root = open_folder(place.folder);
    if (!root.ok()) return root.error();
    auto limits = options_.limits;
    limits.entries_max -= std::min(limits.entries_max, found_.entries.size());
    const auto ignores = [this](const std::string& path, bool is_folder) {
      const bool is_ignored = (options_.reads_ignore_files && ignore_.ignores(path, is_folder)) ||
                              (options_.stays && options_.stays(path, is_folder));
      if (is_ignored) found_.ignored.push_back(path);
      return is_ignored;
    };
    auto tree = walk_tree(root->get(), globs_, limits, {.below = place.below, .ignores = ignores});
    ignored_ += tree.ignored;
    return tree;
  }

  Status check_bytes(const WalkedTree& tree) const {
    std::uint64_t bytes = 0;
    for (const auto& entry : tree.found) bytes += entry.size_bytes;
    if (bytes <= options_.limits.bytes_max) return success();
    return refusal({ReasonCode::inputs_too_large, {{"bytes", bytes}, {"most_bytes", options_.limits.bytes_max}}});
  }

  void take(std::size_t place, WalkedTree tree) {
    for (std::size_t i = 0; i < globs_.size(); ++i) glob_used_[i] = glob_used_[i] || tree.glob_used[i];
    for (auto& refused : tree.refused) found_.left_out.push_back(std::move(refused));
    for (auto& path : tree.links_on_the_way) {
      const auto wanted = [&](const Glob& glob) { return goes_through(glob, path); };
      if (std::any_of(globs_.begin(), globs_.end(), wanted))
        links_.push_back({place, {.path = std::move(path)}, false});
    }
    for (auto& entry : tree.found) {
      if (entry.kind == EntryKind::link) {
        links_.push_back({place, std::move(entry), true});
      } else {
        add(std::move(entry), places_[place]);
      }
    }
  }

  // As in a shell, `*/x` goes through links and `**/x` does not.
  static bool goes_through(const Glob& glob, const std::string& link) {
    return glob.pattern().find("**") == std::string::npos && glob.may_match_beneath(link);
  }

  bool is_withheld(const std::string& path, const std::string& real) const {
    return options_.withholds && options_.withholds(path, real);
  }

  void add(ManifestEntry entry, const Place& place) {
    if (entry.path.ends_with("logins") && is_sign_in_file(place.on_disk(entry.path)))
      return found_.left_out.push_back({entry.path, about_file(entry.path, ReasonCode::input_is_sign_in)});
    if (entry.kind == EntryKind::file && is_withheld(entry.path, place.on_disk(entry.path))) return;
    if (!place.below.empty() && entry.kind == EntryKind::file) found_.followed[entry.path] = place.on_disk(entry.path);
    bytes_ += entry.size_bytes;
    found_.entries.push_back(std::move(entry));
  }

  void settle(const Link& link) {
    const auto& place = places_[link.place];
    if (link.selected && options_.links == LinkPolicy::skip) return leave_out(link, ReasonCode::input_is_link);
    std::error_code error;
    const auto target = std::filesystem::canonical(place.on_disk(link.entry.path), error).string();
    if (error) return settle_dangling(link, place, error == std::errc::too_many_symbolic_link_levels);
    const bool inside = is_within(target, place.folder);
    const bool follows = options_.links == LinkPolicy::follow;
    if (link.selected && inside && (!follows || travels(place, target))) return keep(link, place, target);
    if (follows) return follow(link, target);
    leave_out(link, {ReasonCode::input_link_leaves, {{"target", in_quotes(link.entry.target)}}});
  }

  // Keeps a dangling link that points inside the folder, because the job may create its target.
  void settle_dangling(const Link& link, const Place& place, bool in_a_circle) {
    if (!link.selected) return;
    if (stays_inside(link, place) && !in_a_circle) return found_.entries.push_back(link.entry);
    leave_out(link, {in_a_circle ? ReasonCode::input_link_circular : ReasonCode::input_link_broken,
                     {{"target", in_quotes(link.entry.target)}}});
  }

  static bool stays_inside(const Link& link, const Place& place) {
    return link_stays_inside(place.within(link.entry.path), link.entry.target,
                             [](const std::string&) { return std::nullopt; });
  }

  bool travels(const Place& place, const std::string& target) const {
    if (globs_.empty()) return true;
    const auto path = join_paths(place.below, target.substr(std::min(place.folder.size() + 1, target.size())));
    return std::any_of(globs_.begin(), globs_.end(), [&](const Glob& glob) { return glob.matches(path); });
  }

  void keep(const Link& link, const Place& place, const std::string& target) {
    auto entry = link.entry;
    if (!stays_inside(link, place)) {  // the target is absolute, or leaves and re-enters: ../project/data
      const auto path = place.within(entry.path);
      const auto parent = std::filesystem::path(place.folder) / parent_of(path);
      const auto absolute = (parent / entry.target).string();
      const auto direct = std::filesystem::path(target).lexically_relative(parent.lexically_normal()).string();
      entry.target = relative_target(place.folder, path, absolute).value_or(direct);
    }
    for (std::size_t i = 0; i < globs_.size(); ++i) {  // a glob through this link counts as matched
      if (globs_[i].pattern().starts_with(entry.path + '/')) glob_used_[i] = true;
    }
    found_.entries.push_back(std::move(entry));
  }

  void follow(const Link& link, const std::string& target) {
    if (is_sign_in_file(target)) return leave_out(link, ReasonCode::input_is_sign_in);
    struct stat facts {};
    if (::stat(target.c_str(), &facts) != 0)
      return leave_out(link, {ReasonCode::input_link_unreadable, {{"error", errno_text(errno)}}});
    if (ignore_.ignores(link.entry.path, S_ISDIR(facts.st_mode))) return;
    ManifestEntry entry{.path = link.entry.path, .mode = facts.st_mode & 0777, .modified_ns = modified_ns(facts)};
    if (S_ISDIR(facts.st_mode)) {
      entry.kind = EntryKind::folder;
      return follow_folder(link, target, std::move(entry));
    }
    if (!link.selected) return;
    if (!S_ISREG(facts.st_mode))
      return leave_out(link, {ReasonCode::link_target_special, {{"target", in_quotes(target)}}});
    if (is_withheld(entry.path, target)) return;
    entry.size_bytes = static_cast<std::uint64_t>(facts.st_size);
    if (!has_room(1, entry.size_bytes))
      return leave_out(link, {ReasonCode::link_target_too_large, {{"target", in_quotes(target)}}});
    found_.followed[entry.path] = target;
    found_.links_followed.push_back(entry.path);
    bytes_ += entry.size_bytes;
    found_.entries.push_back(std::move(entry));
  }

  void follow_folder(const Link& link, const std::string& target, ManifestEntry entry) {
    const auto& from = places_[link.place];
    Place place{target, entry.path, from.passed};
    place.passed.push_back(parent_of(from.on_disk(entry.path)));
    const auto holds = [&](const std::string& passed) { return is_within(passed, target); };
    if (std::any_of(place.passed.begin(), place.passed.end(), holds)) {
      return leave_out(link, {ReasonCode::link_target_holds_link, {{"target", in_quotes(target)}}});
    }
    auto tree = walk(place);
    if (!tree.ok()) return leave_out(link, {ReasonCode::link_target_unreadable, {{"target", in_quotes(target)}}});
    std::uint64_t bytes = 0;
    for (const auto& found : tree->found) bytes += found.size_bytes;
    const bool cut_short = std::any_of(tree->refused.begin(), tree->refused.end(),
                                       [](const Refused& refused) { return refused.path.empty(); });
    if (cut_short || !has_room(tree->found.size() + 1, bytes)) {
      return leave_out(link, {ReasonCode::link_target_too_full, {{"target", in_quotes(target)}}});
    }
    if (link.selected) found_.entries.push_back(std::move(entry));
    found_.links_followed.push_back(link.entry.path);
    places_.push_back(std::move(place));
    take(places_.size() - 1, std::move(*tree));
  }

  bool has_room(std::size_t entries, std::uint64_t bytes) const {
    const auto& limits = options_.limits;
    return found_.entries.size() + links_.size() + entries <= limits.entries_max + 1 &&
           bytes <= limits.bytes_max - std::min(limits.bytes_max, bytes_);
  }

  void leave_out(const Link& link, const Reason& why) {
    auto& list = link.selected ? found_.left_out : passed_over_;
    list.push_back({link.entry.path, about_file(link.entry.path, why)});
  }

  Status check_globs(const std::string& folder) const {
    for (std::size_t i = 0; i < globs_.size(); ++i) {
      if (glob_used_[i]) continue;
      const auto& pattern = globs_[i].pattern();
      for (const auto* list : {&found_.left_out, &passed_over_}) {
        const auto lost = std::find_if(list->begin(), list->end(),
                                       [&](const Refused& refused) { return goes_through(globs_[i], refused.path); });
        if (lost != list->end()) return refusal(lost->why);
      }
      return usage_error({ignored_ > 0 ? ReasonCode::input_ignored : ReasonCode::input_unmatched,
                          {{"pattern", in_quotes(pattern)}, {"folder", in_quotes(folder)}}});
    }
    return success();
  }

  const std::vector<Glob>& globs_;
  const InputOptions& options_;
  IgnoreFiles ignore_;
  std::vector<bool> glob_used_;
  std::deque<Place> places_;  // the first is the folder itself
  std::deque<Link> links_;    // still to be settled
  FoundInputs found_;
  std::vector<Refused> passed_over_;  // skipped links that were only on the way to selected files
  std::uint64_t bytes_ = 0;
  std::size_t ignored_ = 0;
};

}  // namespace

Result<FoundInputs> find_inputs(const std::string& folder, const std::vector<Glob>& globs,
                                const InputOptions& options) {
  std::error_code error;
  const auto real = std::filesystem::canonical(folder, error).string();
  if (error)
    return usage_error({ReasonCode::folder_not_opened, {{"path", shown_path(folder)}, {"error", error.message()}}});
  auto exact = options;
  if (options.strict) exact.links = LinkPolicy::keep;
  return Finder(real, globs, exact).run(real);
}

}  // namespace hansa::staging
