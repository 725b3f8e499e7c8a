#include "src/node/shim/cards/job_cards.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "hansa/types/mount_path.hpp"
#include "src/node/accelerators/card_access.hpp"
#include "src/node/shim/cards/cdi_devices.hpp"
#include "src/node/shim/cards/slurm_cards.hpp"
#include "src/node/shim/image/library_cache.hpp"
#include "src/node/shim/root/private_view.hpp"

namespace hansa {
namespace {

std::set<std::uint32_t> card_numbers_in(const std::string& list) {
  std::set<std::uint32_t> numbers;
  std::istringstream in(list);
  for (std::uint32_t number = 0; in >> number; in.ignore()) numbers.insert(number);
  return numbers;
}

// Maps each number in the list through `to`. If `to` lacks one of them, the whole list stays unchanged.
std::string renumbered(const std::string& list, const std::map<std::uint32_t, std::uint32_t>& to) {
  std::string changed;
  std::istringstream in(list);
  for (std::uint32_t number = 0; in >> number;) {
    if (!to.contains(number)) return list;
    changed += std::to_string(to.at(number));
    if (char separator = 0; in >> separator) changed += separator;
  }
  return changed.empty() ? list : changed;
}

std::string first_numbers(std::size_t count) {
  std::string list;
  for (std::size_t number = 0; number < count; ++number) list += (list.empty() ? "" : ",") + std::to_string(number);
  return list;
}

bool names_cards(std::string_view name) {
  return name.ends_with("_VISIBLE_DEVICES") || name == "ZE_AFFINITY_MASK" || name == "GPU_DEVICE_ORDINAL" ||
         name == "HANSA_STEP_DEVICES";
}

// Ray refuses ROCR_VISIBLE_DEVICES without HIP_VISIBLE_DEVICES. HIP's numbers count within ROCR's list, so from 0.
void count_within_rocr(RunSpec& spec) {
  const auto count = card_numbers_in(spec.variable("ROCR_VISIBLE_DEVICES")).size();
  if (spec.cards.vendor == "AMD" && count > 0) spec.set_variable("HIP_VISIBLE_DEVICES", first_numbers(count));
}

// Removes hidden cards from /dev altogether: Ascend's library still counts a device file that a mount merely covers.
void remove_covered_cards(RunSpec& spec) {
  std::ranges::copy_if(spec.hidden, std::back_inserter(spec.absent_devices), [](const std::string& path) {
    std::error_code error;
    return path_is_within(path, "/dev") && std::filesystem::is_character_file(path, error);
  });
}

}  // namespace

// For a MIG slice that Slurm assigns, the cards count as unknown, and Slurm's variables select the slice.
JobCards::JobCards(RunSpec& spec, bool is_task)
    : spec_(spec), is_task_(is_task), vendor_(find_vendor(spec.cards.vendor)) {
  if (vendor_ == nullptr) return;
  if (!spec.cards.are_given) make_missing_devices(*vendor_, this_machine());
  if (!is_task) ask_slurm_for_cards(spec);
  all_ = find_cards(*vendor_, this_machine());
  const auto by_variable = is_task ? "" : spec.variable("HANSA_STEP_DEVICES") + spec.variable("SLURM_JOB_GPUS");
  numbers_ = card_numbers_in(by_variable.empty() ? cards_on_this_node(spec) : by_variable);
  if (spec.cards.are_given) {
    own_ = all_;
    are_known_ = std::to_string(own_.size()) == spec.variable("HANSA_GPUS");
  } else if (spec.pulse_us > 0) {
    follow_slurm();
  } else {
    choose_by_number();
  }
  if (spec.variable("CUDA_VISIBLE_DEVICES").starts_with("MIG-")) are_known_ = false;
}

// Prefers the daemon's list of ids to this node's order, which shifts when a card with a lower number disappears.
void JobCards::choose_by_number() {
  const auto& ids = spec_.cards.ids;
  for (const auto number : numbers_) {
    const auto id = number < ids.size() ? ids[number] : ids.empty() && number < all_.size() ? all_[number].id : "";
    if (const auto found = std::ranges::find(all_, id, &Card::id); found != all_.end()) {
      own_.push_back(*found);
      own_.back().number = number;
    } else if (!ids.empty()) {
      own_.push_back({.number = number, .id = id, .fault = CardFault::lost});
    }
  }
  are_known_ = true;
}

// Chooses the job's cards under Slurm. If a cgroup blocks some cards, the open ones are the job's, whatever Slurm's
// numbers say. A task's cgroup may allow fewer than that, and is no guide, because a node's tasks share their devices.
void JobCards::follow_slurm() {
  auto open = all_;
  std::erase_if(open,
                [](const Card& card) { return ::access(card.devices.front().c_str(), R_OK) != 0 && errno == EPERM; });
  is_constrained_ = open.size() < all_.size() || open.size() <= numbers_.size();
  if (numbers_.empty() || (is_constrained_ && !is_task_)) {
    own_ = is_task_ ? all_ : open;
    are_known_ = !numbers_.empty() || std::to_string(own_.size()) == spec_.variable("HANSA_GPUS");
  } else if (is_constrained_ && vendor_->interface != CardInterface::ascend) {
    own_ = all_;
  } else {
    choose_by_number();
  }
}

Reason JobCards::give() {
  if (vendor_ == nullptr && !spec_.isolation.own_root) remove_covered_cards(spec_);
  if (vendor_ == nullptr || spec_.cards.are_given) return {};
  const bool has_image = !spec_.mounts.image.empty();
  std::erase_if(own_, [](const Card& card) { return card.devices.empty(); });
  if (auto closed = why_closed(); !closed.empty()) return closed;
  // If the operator shows all cards' devices to jobs, the cards keep the machine's numbers.
  const bool shows_all = !all_.empty() && std::ranges::all_of(all_, [&](const Card& card) {
    return std::ranges::any_of(spec_.shown,
                               [&](const auto& path) { return path_is_within(card.devices.front(), path); });
  });
  const bool sees_only_its_own = !own_.empty() && !shows_all && has_view();
  describe_access(*vendor_, spec_.cards.cdi, all_, has_image, own_);
  CdiEdits access;
  for (const auto& card : own_) access.add(card.access);
  if (sees_only_its_own && !spec_.isolation.own_root) hide_other_cards();
  show_devices(access);
  set_variables(sees_only_its_own || is_constrained_);
  if (!has_image) return {};
  if (!own_.empty()) return give_driver(access);
  const auto wrong = add_cdi_devices(spec_.variable(is_task_ ? "SLURM_STEP_GPUS" : "SLURM_JOB_GPUS"), spec_);
  return wrong.empty() ? Reason() : Reason(ReasonCode::image_not_entered, {{"error", wrong}});
}

// Fails if a guest can't open its card. Under Slurm the wrapper is not root, so it can't add a group or copy a device.
Reason JobCards::why_closed() const {
  for (const auto& card : own_) {
    const auto& path = card.devices.front();
    if (spec_.isolation.own_root && ::access(path.c_str(), R_OK | W_OK) != 0 && errno == EACCES)
      return {ReasonCode::card_is_closed, {{"path", path}}};
  }
  return {};
}

// Whether the job gets a mount namespace. Under Slurm, a job outside a sandbox gets one only if it has mounts.
bool JobCards::has_view() const {
  return !spec_.hidden.empty() || (!spec_.mounts.empty() && PrivateView::why_not_here().empty());
}

// Other cards must be absent from /dev: Ascend's library opens every card that it sees, and fails if one is in use.
void JobCards::hide_other_cards() {
  for (const auto& vendor : accelerator_vendors()) {
    for (const auto& card : &vendor == vendor_ ? all_ : find_cards(vendor, this_machine())) {
      if (&vendor != vendor_ || std::ranges::count(own_, card.id, &Card::id) == 0)
        spec_.absent_devices.insert(spec_.absent_devices.end(), card.devices.begin(), card.devices.end());
    }
  }
}

// The job joins the cards' groups, except root's. For a device that it still can't open, job_view.cpp makes a copy.
void JobCards::show_devices(const CdiEdits& access) {
  std::ranges::copy_if(access.groups, std::back_inserter(spec_.groups), [](gid_t group) { return group != 0; });
  for (const auto& each : access.binds) {
    if (each.kind == Bind::link) continue;
    if (path_is_within(each.source, "/dev")) {
      spec_.shown.push_back(each.source);
      spec_.opened_devices.push_back(each.source);
    } else if (spec_.isolation.own_root && spec_.mounts.image.empty() && !path_is_within(each.source, "/usr")) {
      (each.kind == Bind::writable ? spec_.shown : spec_.isolation.read_only).push_back(each.source);
    }
  }
  if (!spec_.isolation.own_root) return;
  for (auto& path : paths_matching(vendor_->files.shared)) spec_.shown.push_back(std::move(path));
  for (auto& path : paths_matching(vendor_->files.software)) spec_.isolation.read_only.push_back(std::move(path));
}

void JobCards::set_variables(bool counts_from_zero) {
  std::map<std::uint32_t, std::uint32_t> seen_as;
  std::string ids, listed;
  for (const auto& card : all_) {
    const auto own = std::ranges::find(own_, card.id, &Card::id);
    if (own == own_.end()) continue;
    const auto seen = counts_from_zero ? static_cast<std::uint32_t>(seen_as.size()) : card.number;
    seen_as[own->number] = seen;
    ids += (ids.empty() ? "" : ",") + card.id;
    listed += (listed.empty() ? "" : ",") + std::to_string(seen);
  }
  // Renumber the cards as the job will see them, unless Slurm's cgroup limits them: then Slurm has done that.
  for (auto& each : spec_.environment) {
    const auto name = each.substr(0, each.find('='));
    if (names_cards(name) && !is_constrained_) each = name + "=" + renumbered(each.substr(name.size() + 1), seen_as);
  }
  // For a resource with another name than gpu, Slurm sets no variable.
  if (spec_.pulse_us > 0 && spec_.variable("SLURM_JOB_GPUS").empty() && !numbers_.empty()) {
    for (const auto& name : spec_.accelerator_variables)
      spec_.set_variable(name, all_.empty() ? cards_on_this_node(spec_) : listed);
    if (is_constrained_ && !all_.empty()) spec_.set_variable("HANSA_SLURM_DEVICE_VARIABLES", "");
  }
  // Gaudi's variable names physical slots, which can't be renumbered. Without it, the runtime uses all visible cards.
  if (counts_from_zero && !is_constrained_)
    std::erase_if(spec_.environment, [](const auto& each) { return each.starts_with("HABANA_VISIBLE_MODULES="); });
  if (are_known_ && !ids.empty()) spec_.set_variable("HANSA_GPU_IDS", ids);
  count_within_rocr(spec_);
}

// A missing driver is no error if the operator has configured mounts for images, which may provide it.
Reason JobCards::give_driver(const CdiEdits& access) {
  if (!has_driver(*vendor_, own_.front()) && spec_.mounts.drivers.empty())
    return {ReasonCode::driver_not_found, {{"vendor", vendor_->name}}};
  add_to_image(access, spec_);
  if (vendor_->interface != CardInterface::nvidia) return {};
  const auto version = nvidia_driver_version(this_machine());
  const bool has_compat = takes_compat(own_.front().product) && prefer_compat(version, spec_);
  const auto served = spec_.cards.cuda > 0 ? spec_.cards.cuda : cuda_of_driver(version);
  const auto need = cuda_need_in(spec_.environment);
  if (driver_serves(served, need, has_compat)) return {};
  return {ReasonCode::driver_too_old,
          {{"needed", cuda_version_text(need.version)}, {"served", cuda_version_text(served)}}};
}

}  // namespace hansa
