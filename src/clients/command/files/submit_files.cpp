#include "src/clients/command/files/submit_files.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <system_error>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "protocol/wire/limits.hpp"
#include "src/clients/command/files/fetch_report.hpp"
#include "src/clients/command/files/input_credentials.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/manifest_size.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::client {
namespace {

namespace fs = std::filesystem;

std::string current_folder() {
  std::error_code error;
  return fs::current_path(error).string();
}

// The path of `workdir` relative to `base`; empty for `base` itself. A link in `base` counts as one of its folders.
std::string below(const std::string& base, const std::string& workdir) {
  std::error_code error;
  auto path = (fs::path(base) / workdir).lexically_normal().lexically_relative(base);
  if (staging::leads_out(path.string())) path = fs::weakly_canonical(workdir, error).lexically_relative(base);
  auto text = path.string();
  if (text.ends_with('/')) text.pop_back();
  return text == "." ? "" : text;
}

struct InputChoice {
  std::string base;
  std::vector<std::string> inputs;  // empty: all of the base
  std::string start;                // the folder below the base in which the job starts
};

Result<InputChoice> choose_inputs(const SubmitForm& form) {
  if (form.inputs.empty()) return InputChoice{.base = form.workdir};
  InputChoice choice{.base = current_folder(), .inputs = form.inputs};
  if (form.workdir.empty()) return choice;
  choice.start = below(choice.base, form.workdir);
  if (staging::leads_out(choice.start)) {
    return usage_error(
        tr("--workdir '{}' is outside the current folder, where the paths of --input begin: change to a folder that "
           "holds both",
           form.workdir));
  }
  choice.inputs.push_back(choice.start.empty() ? "." : choice.start);
  return choice;
}

// The daemon's limits for inputs. Release 0.1.0 reports none, so it gets the defaults and no shared chunks.
staging::InputOptions limits_in(const nlohmann::json& answer) {
  staging::BundleLimits limits;
  const auto told = answer.is_object() && answer.contains("limits") ? answer["limits"] : nlohmann::json();
  const auto either = [&](const char* field, auto otherwise) {
    return static_cast<decltype(otherwise)>(number_of(told, field, static_cast<double>(otherwise)));
  };
  limits.bytes_max = either("bundle_bytes_max", limits.bytes_max);
  limits.entries_max = either("bundle_files_max", limits.entries_max);
  return staging::InputOptions{.limits = limits, .may_share = told.is_object()};
}

staging::LinkPolicy link_policy(const std::string& word) {
  if (word == "keep") return staging::LinkPolicy::keep;
  return word == "skip" ? staging::LinkPolicy::skip : staging::LinkPolicy::follow;
}

void tell(const staging::PackedInputs& packed) {
  const auto& links = packed.links_followed;
  const auto& left = packed.left_out;
  std::string text;
  if (!left.empty()) {
    text = tr("left out: ") + count_of(left.size(), "file") + (left.size() > 1 ? tr(", for instance: ") : ": ") +
           to_local_text(left.front().why);
  }
  if (!links.empty()) {
    text += (text.empty() ? "" : "; ") + tr("{} followed", count_of(links.size(), "link")) +
            (links.size() > 1 ? tr(", for instance ") : ": ") + staging::in_quotes(links.front());
  }
  if (!text.empty()) remark(shown_as_utf8(text));
}

// Applies this folder's .hansaignore when a script's directives choose the inputs, as by a --workdir or through a link.
class IgnoredInputs {
 public:
  explicit IgnoredInputs(const SubmitForm& form)
      : has_directives_(form.workdir != form.only_typed().workdir || form.inputs != form.only_typed().inputs) {
    for (const auto& input : form.inputs) note((fs::path(folder_) / input).lexically_normal());
  }

  bool withholds(const std::string& real) { return has_directives_ && note(real); }
  void tell() const {
    if (!found_.empty()) remark(tr("left out by .hansaignore: {}", some_paths({found_.begin(), found_.end()})));
  }

 private:
  bool note(const std::string& path) {
    if (path.ends_with('/') || !rules_.keeps_back(path)) return false;
    found_.insert(path.substr(folder_.size() + 1));
    return true;
  }

  const bool has_directives_;
  const std::string folder_ = current_folder();
  staging::IgnoreFiles rules_{folder_};
  std::set<std::string> found_;
};

}  // namespace

Result<Bundle> pack_bundle(Daemon& daemon, const SubmitForm& form) {
  if (form.inputs.empty() && form.workdir.empty()) return Bundle{};
  auto choice = choose_inputs(form);
  if (!choice) return choice.error();
  const auto reply = daemon.ask({.target = "/v1/version"});
  if (!reply) return reply.error();
  const auto answer = nlohmann::json::parse(reply->body, nullptr, false);
  InputCredentials credentials(form, choice->base, flag_of(object_of(answer, "withholds"), "credentials"));
  auto options = limits_in(answer);
  options.links = link_policy(form.links);
  options.strict = form.strict;
  options.known = {users_cache_folder()};
  IgnoredInputs ignored(form);
  options.withholds = [&](const std::string& path, const std::string& real) {
    return ignored.withholds(real) || credentials.withholds(path, real);
  };
  staging::NullSink nowhere;
  auto packed = choice->inputs.empty() ? staging::pack_folder(choice->base, options, nowhere)
                                       : staging::pack_inputs(choice->base, choice->inputs, options, nowhere);
  if (!packed) return packed.error();
  if (auto told = credentials.tell(); !told) return told.error();
  ignored.tell();
  tell(*packed);
  return Bundle{.manifest = std::move(packed->manifest),
                .base = std::move(choice->base),
                .workdir = std::move(choice->start),
                .followed = std::move(packed->followed)};
}

Status fit_into_message(Bundle& bundle, std::size_t text_bytes) {
  constexpr std::size_t other_bytes = 64u << 10;  // placement options, and what the daemon adds
  constexpr auto all_bytes = limits::control_frame_bytes_max - other_bytes;
  const auto room = all_bytes - std::min(all_bytes, text_bytes);
  auto& manifest = bundle.manifest;
  if (manifest.empty() || staging::encoded_bytes(manifest) <= room) return success();
  staging::unshare(manifest);  // one chunk for each small file: a shorter list, but a slower transfer
  if (staging::encoded_bytes(manifest) <= room) return success();
  staging::drop_times(manifest);
  const auto bytes = staging::encoded_bytes(manifest);
  const auto count = std::to_string(manifest.entries.size());
  if (bytes > room) {
    return usage_error(
        tr("the list of the {} input files has {} bytes, and {} are left for it in a message between sites: pack them "
           "into an archive, or leave some out with "
           ".hansaignore",
           count, std::to_string(bytes), std::to_string(room)));
  }
  remark(
      tr("the list of the {} input files is too long to hold their times: at the host they all are new; pack them into "
         "an archive to "
         "keep their times",
         count));
  return success();
}

}  // namespace hansa::client
