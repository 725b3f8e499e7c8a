#include "src/platform/image_fetch/image_fetcher.hpp"

#include <filesystem>

#include "hansa/types/architecture.hpp"
#include "hansa/types/job_rights.hpp"
#include "messages/images.hpp"
#include "messages/limits.hpp"
#include "src/files/files.hpp"
#include "src/scheduling/policy/image_rules.hpp"
#include "src/scheduling/policy/rule_policy.hpp"

namespace hansa {
namespace {

// Gives up before the gateway's own timeout, so that the caller still gets an answer and can ask again.
template <class Future>
bool is_ready_in_time(const Future& future, const std::atomic<bool>& stopping) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(4);
  while (!stopping && std::chrono::steady_clock::now() < until) {
    if (future.wait_for(std::chrono::milliseconds(100)) == std::future_status::ready) return true;
  }
  return false;
}

bool found_no_room(const Result<std::vector<Volume>>& fetched) {
  return !fetched && fetched.error().reason && fetched.error().reason->code == ReasonCode::too_many_at_once;
}

std::set<std::string> architectures_in(const Result<ApiAnswer>& answer) {
  std::set<std::string> architectures;
  if (const auto* list = answer ? std::get_if<SiteList>(&*answer) : nullptr) {
    for (const auto& site : list->sites) {
      for (const auto& pool : site.record.value.pools) architectures.emplace(architecture_of(pool));
    }
  }
  return architectures;
}

// The site's users must not fetch with the registry logins of the daemon's account, so HOME points elsewhere.
std::vector<std::string> environment_without_logins(const std::string& home) {
  std::vector<std::string> variables{"HOME=" + home, "XDG_RUNTIME_DIR=" + home};
  for (const char* name : {"PATH", "SSL_CERT_FILE", "SSL_CERT_DIR", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY",
                           "http_proxy", "https_proxy", "no_proxy"}) {
    if (const char* value = std::getenv(name)) variables.push_back(std::string(name) + "=" + value);
  }
  return variables;
}

}  // namespace

Result<images::FetchOptions> ImageFetcher::options_for(const Caller& caller, const ImageRules& rules) {
  const auto told = std::make_shared<std::promise<std::set<std::string>>>();
  auto architectures = told->get_future();
  api_.call(caller, ListSites{},
            [told](const Result<ApiAnswer>& answer) { told->set_value(architectures_in(answer)); });
  if (!is_ready_in_time(architectures, stopping_)) return overloaded(ReasonCode::image_interrupted);
  const auto folder = config_.state + "/images";
  if (auto made = staging::make_folder(folder); !made) return made.error();
  const auto may_go_on = [this, folder, user = caller.user](std::uint64_t, std::uint64_t) -> Status {
    if (stopping_) return overloaded(ReasonCode::image_interrupted);
    if (auto allowed = volumes_.may_go_on(user); !allowed) return allowed;
    std::error_code unknown;
    if (std::filesystem::space(folder, unknown).available >= config_.limits.disk_free_bytes_min) return success();
    return staging::file_error(ReasonCode::path_not_written, folder, ENOSPC);
  };
  const auto& logins = config_.images.auth_file;
  return images::FetchOptions{.cache = folder,
                              .environment = environment_without_logins(folder),
                              .login_option = logins.empty() ? "no-creds" : "authfile=" + logins,
                              .architectures = architectures.get(),
                              .bytes_max = rules.bytes_max.value_or(config_.images.unpacked_bytes_max),
                              .progress = may_go_on};
}

ImageRules ImageFetcher::image_rules() const {
  const auto policy = std::dynamic_pointer_cast<const RulePolicy>(policy_.policy());
  return policy ? policy->rules().images : ImageRules();
}

images::VolumeSink ImageFetcher::sink_for(const Caller& caller) {
  const auto add = [this, caller](const std::string& layout) {
    return volumes_.add_folder(caller, {VolumeKind::image, layout});
  };
  return {.find = [this, caller](const ContentHash& hash) { return volumes_.find(caller, hash); }, .add = add};
}

ImageFetcher::Fetched ImageFetcher::fetch_now(const Caller& caller, images::Reference image, bool for_quote,
                                              const std::string& logins) {
  const auto repository = image.repository();
  const bool is_of_template = catalogue_.names_image(image);
  auto rules = image_rules();
  if (is_of_template) rules.registries.push_back(repository);
  if (const auto source = image.is_archive() ? std::nullopt : repository_to_fetch(rules, repository)) {
    image.registry = source->substr(0, source->find('/'));
    image.path = source->substr(source->find('/') + 1);
  } else if (!is_of_template) {
    return refusal({ReasonCode::image_registry_not_listed, {{"repository", repository}}});
  }
  auto options = options_for(caller, rules);
  if (!options) return options.error();
  if (!logins.empty()) options->login_option = "authfile=" + logins;
  const auto sink = sink_for(caller);
  auto fetched = for_quote ? images::describe_image(image, *options) : images::fetch_image(image, *options, sink);
  if (!fetched) return fetched;
  for (auto& volume : *fetched) volume.name.replace(0, image.repository().size(), repository);  // hide any mirror
  return fetched;
}

std::shared_future<ImageFetcher::Fetched> ImageFetcher::start_or_join(const Caller& caller,
                                                                      const images::Reference& image, bool for_quote) {
  const auto key = person_of(caller) + " " + image.name() + " " + image.path + (for_quote ? " quote" : " fetch");
  const std::lock_guard lock(mutex_);
  std::erase_if(running_,
                [](const auto& each) { return each.second.wait_for(Duration(0)) == std::future_status::ready; });
  if (const auto known = running_.find(key); known != running_.end()) return known->second;
  const auto fetched = std::make_shared<std::promise<Fetched>>();
  running_[key] = fetched->get_future().share();
  const auto& adapter = for_quote ? quotes_ : fetches_;
  adapter.ask_for<std::vector<Volume>>(
      {std::chrono::hours(24), overloaded(ReasonCode::image_interrupted)},
      [=, this] { return fetch_now(caller, image, for_quote); },
      [fetched](Fetched volumes) { fetched->set_value(std::move(volumes)); }, holder_of(caller));
  return running_[key];
}

ImageFetcher::Fetched ImageFetcher::fetch(const Caller& caller, const std::string& reference, bool for_quote) {
  if (reference.starts_with(images::saved_prefix) && !caller.family_only) {
    const auto name = reference.substr(images::saved_prefix.size());
    if (const auto own = saved(caller); own.contains(name)) return own.at(name);
    return not_found({ReasonCode::image_not_saved, {{"image", staging::shown_path(name, 80)}}});
  }
  const auto named = reference.starts_with(images::listed_prefix) && !caller.family_only
                         ? catalogue_.reference_of_listed(reference.substr(images::listed_prefix.size()))
                         : reference;
  const auto image = named ? images::parse_reference(*named) : named.error();
  if (!image) return image.error();
  if (caller.family_only)  // a job that another site can control must not use this site's registry logins
    return refusal({ReasonCode::image_registry_not_listed, {{"repository", image->repository()}}});
  const auto fetched = start_or_join(caller, *image, for_quote);
  if (is_ready_in_time(fetched, stopping_) && !found_no_room(fetched.get())) return fetched.get();
  return overloaded({ReasonCode::image_being_fetched, {{"image", image->name()}}});
}

}  // namespace hansa
