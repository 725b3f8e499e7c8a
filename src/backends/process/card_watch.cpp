#include "src/backends/process/card_watch.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "messages/cards.hpp"
#include "src/backends/process/known_cards.hpp"
#include "src/backends/process/process_settings.hpp"
#include "src/backends/shared/cards/card_settings.hpp"
#include "src/backends/shared/cards/node_cards.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/node/accelerators/card_access.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

void add_new_cards(const Cards& present, Cards& known) {
  for (const auto& card : present) {
    const auto is_it = [&](const Card& each) {
      return each.id == card.id || (!card.bus.empty() && each.bus == card.bus);
    };
    auto place = std::ranges::find_if(known, is_it);
    if (place == known.end()) place = std::ranges::find(known, "", &Card::id);
    if (place == known.end()) continue;
    if (card.id != card.bus || place->id.empty()) place->id = card.id;  // keep the UUID: a lost NVIDIA card shows none
    place->bus = card.bus;
    place->devices = card.devices;
  }
}

// The key in KnownCards includes the declared number of cards, so that changing that number renumbers them.
std::string key_of_cards(const AcceleratorVendor& vendor, const std::vector<Pool>& pools) {
  std::uint64_t count = 0;
  for (const auto& pool : pools) {
    if (&vendor_of(pool.model) == &vendor) count += std::uint64_t{pool.nodes} * pool.per_node.accelerators;
  }
  return std::string(vendor.name) + "/" + std::to_string(count);
}

// Returns `earlier` if fewer cards are present now, so that the remaining cards keep their numbers.
Cards cards_at_start(const AcceleratorVendor& vendor, const Cards& earlier) {
  make_missing_devices(vendor, this_machine());
  auto present = find_cards(vendor, this_machine());
  if (present.size() < earlier.size()) return earlier;
  for (auto& card : present) {
    if (const auto same = std::ranges::find(earlier, card.id, &Card::id); same != earlier.end())
      card.memory_mib = same->memory_mib;
  }
  return present;
}

}  // namespace

CardWatch::CardWatch(const BackendSettings& settings, MachineDevices devices, const std::string& folder)
    : devices_(std::move(devices)),
      skips_busy_(settings.own.of<CardSettings>().skips_busy),
      pools_(settings.pools),
      failing_(folder, {wall_ms()}) {
  auto earlier = read_known_cards(folder);
  for (const auto& pool : pools_) {
    if (!pool.has_accelerators() || settings.own.of<ProcessSettings>().pretend) continue;
    const auto* vendor = &vendor_of(pool.model);
    if (!vendors_.contains(vendor)) {
      auto found = cards_at_start(*vendor, earlier[key_of_cards(*vendor, pools_)]);
      if (found.empty()) continue;
      vendors_[vendor].cards = std::move(found);
    }
    auto& cards = vendors_.at(vendor).cards;
    while (cards.size() <= std::ranges::max(devices_.numbers_of(pool.name)))
      cards.push_back({.number = static_cast<std::uint32_t>(cards.size()), .id = {}});
    readers_.try_emplace(vendor, *vendor, this_machine(), [this] { return !is_stopping_; });
  }
  for (const auto& [vendor, reader] : readers_) look_at(vendor);
  remember_cards(folder);
  for (auto& pool : pools_) measure(settings, pool);
}

void CardWatch::remember_cards(const std::string& folder) const {
  KnownCards known;
  for (const auto& [vendor, watched] : vendors_) known[key_of_cards(*vendor, pools_)] = watched.cards;
  if (!known.empty()) write_known_cards(folder, known);
}

CardWatch::~CardWatch() {
  stop();
}

void CardWatch::measure(const BackendSettings& settings, Pool& pool) const {
  const auto watched = vendors_.find(&vendor_of(pool.model));
  if (!pool.has_accelerators() || watched == vendors_.end()) return;
  const auto& vendor = *watched->first;
  const auto& cards = watched->second.cards;
  CardFacts facts;
  for (const auto number : devices_.numbers_of(pool.name)) add_card({.memory_mib = cards[number].memory_mib}, facts);
  if (pool.card.memory_mib == 0) pool.card.memory_mib = facts.memory_mib;
  if (vendor.interface == CardInterface::nvidia) pool.card.cuda = cuda_of_driver(nvidia_driver_version(this_machine()));
  if (!values_for_pool(settings.own.of<MountSettings>().image_paths, pool.name).empty()) return;
  const auto present = find_cards(vendor, this_machine());
  if (present.empty()) return;
  Cards first{present.front()};
  describe_access(vendor, run_cards_in(pool, settings).cdi, present, true, first);
  if (has_driver(vendor, first.front())) return;
  if (settings.takes_images) pool.lacks.emplace_back(mounts_images_label);
  pool.lacks.emplace_back(systems_label);
}

void CardWatch::start(std::function<void()> changed) {
  if (vendors_.empty()) return;
  loop_.emplace("card watch", [this, changed = std::move(changed)](Instant) { return tick(changed); });
  loop_->post([] {});  // a loop's first tick comes only after a task
}

void CardWatch::stop() {
  is_stopping_ = true;
  if (loop_) loop_->stop();
}

// Reads the cards every 30 s. While a card is faulty it reads them every 5 s, so that the card soon gets jobs again.
Instant CardWatch::tick(const std::function<void()>& changed) {
  constexpr std::chrono::seconds pause(5);
  constexpr int usual_pauses = 6;
  const auto before = faulty_cards();
  count_survivors();
  for (const auto& [vendor, reader] : readers_) probe_failing_cards(vendor);
  if (faulty_cards() != before) changed();
  if (++pauses_ >= usual_pauses || !before.empty()) {
    pauses_ = 0;
    for (const auto& [vendor, reader] : readers_) {
      if (look_at(vendor)) changed();
    }
  }
  return Instant(std::chrono::microseconds(boottime_us())) + pause;
}

bool CardWatch::look_at(Vendor vendor) {
  std::unique_lock lock(mutex_);
  auto& watched = vendors_.at(vendor);
  auto cards = watched.cards;
  watched.jobs_ended_on.clear();
  lock.unlock();
  auto& reader = readers_.at(vendor);
  add_new_cards(find_cards(*vendor, this_machine()), cards);
  const bool is_known = reader.read(cards);
  lock.lock();
  bool has_changed = false;
  for (auto& card : cards) {
    const auto before = watched.cards[card.number].fault;
    if (card.fault == CardFault::divided && !skips_busy_) card.fault = CardFault::none;
    const bool may_be_filled =
        is_known && skips_busy_ && card.fault == CardFault::none && !has_job(vendor, card.number);
    if (may_be_filled && card.is_filled()) card.fault = CardFault::filled;
    if (watched.jobs_ended_on.contains(card.number) && !card.is_broken()) card.fault = before;
    has_changed = has_changed || card.fault != before;
  }
  watched.cards = std::move(cards);
  watched.has_hung = reader.has_hung();
  return has_changed;
}

bool CardWatch::has_job(Vendor vendor, std::uint32_t number) const {
  return std::ranges::any_of(jobs_, [&](const auto& job) {
    return job.second.vendor == vendor && std::ranges::count(job.second.numbers, number) > 0;
  });
}

// While the vendor's tool hangs, wrappers skip their check of the cards, because each start would only wait for it.
void CardWatch::describe(RunCards& cards, const Allocation& on_machine) const {
  const std::lock_guard lock(mutex_);
  const auto watched = vendors_.find(find_vendor(cards.vendor));
  cards.are_checked = watched != vendors_.end() && !watched->second.has_hung;
  if (watched == vendors_.end()) return;
  for (const auto& card : watched->second.cards) cards.ids.push_back(card.id);
  for (const auto& share : on_machine.nodes) {
    for (const auto number : share.accelerators) {
      if (number < cards.ids.size() && !cards.ids[number].empty()) cards.own_ids.push_back(cards.ids[number]);
    }
  }
}

void CardWatch::job_takes(const RunKey& run, const std::string& vendor, std::vector<std::uint32_t> numbers) {
  const std::lock_guard lock(mutex_);
  const auto watched = vendors_.find(find_vendor(vendor));
  if (watched == vendors_.end()) return;
  // After a restart the cards are read before their jobs are known, so a job's own memory may have counted as a fault.
  for (auto& card : watched->second.cards) {
    if (card.fault == CardFault::filled && std::ranges::count(numbers, card.number) > 0) card.fault = CardFault::none;
  }
  jobs_[run] = {watched->first, std::move(numbers), {wall_ms()}};
}

bool CardWatch::job_ended(const RunKey& run, const UseReport& report) {
  const std::lock_guard lock(mutex_);
  const auto job = jobs_.extract(run);
  if (!job) return false;
  auto& watched = vendors_.at(job.mapped().vendor);
  bool has_fault = false;
  for (const auto number : job.mapped().numbers) {
    if (number >= watched.cards.size()) continue;
    auto& card = watched.cards[number];
    const auto seen = std::ranges::find(report.cards, number, &Card::number);
    if (seen != report.cards.end() && seen->fault != CardFault::none) card.fault = seen->fault;
    has_fault = has_fault || card.fault != CardFault::none;
    watched.jobs_ended_on.insert(number);
  }
  return has_fault;
}

void CardWatch::for_each_card(const std::function<void(const Pool&, std::size_t, const Card&)>& visit) const {
  const std::lock_guard lock(mutex_);
  for (const auto& pool : pools_) {
    const auto watched = pool.has_accelerators() ? vendors_.find(&vendor_of(pool.model)) : vendors_.end();
    if (watched == vendors_.end()) continue;
    for (std::size_t place = 0; const auto number : devices_.numbers_of(pool.name))
      visit(pool, place++, watched->second.cards[number]);
  }
}

std::vector<CardState> CardWatch::cards() const {
  std::vector<CardState> states;
  for_each_card([&](const Pool& pool, std::size_t place, const Card& card) {
    states.push_back(state_of(card, pool.name, machine_name()));
    auto& state = states.back();
    if (state.fault.empty() && is_withdrawn(&vendor_of(pool.model), card))
      state.fault = {ReasonCode::card_fails_jobs, {{"card", name_of(card)}, {"node", state.node}}};
    state.node_number = place / pool.per_node.accelerators;
    for (const auto& [run, taken] : jobs_) {
      if (taken.vendor == &vendor_of(pool.model) && std::ranges::count(taken.numbers, card.number) > 0)
        state.runs.push_back(run);
    }
    state.has_job = !state.runs.empty();
  });
  return states;
}

// Reports each faulty card as a foreign use. The made-up keys have no store id, so they can't collide with a run's.
std::vector<LoadReported::Use> CardWatch::faulty_cards() const {
  std::vector<LoadReported::Use> uses;
  for_each_card([&](const Pool& pool, std::size_t place, const Card& card) {
    if (card.fault == CardFault::none && !is_withdrawn(&vendor_of(pool.model), card)) return;
    const auto per_node = pool.per_node.accelerators;
    const NodeShare share{static_cast<std::uint32_t>(place / per_node), {static_cast<std::uint32_t>(place % per_node)}};
    uses.push_back(
        {.run = {.job = {.store = {}, .number = place + 1, .task = static_cast<std::int32_t>(&pool - pools_.data())}},
         .foreign = true,
         .allocation = {pool.name, {.accelerators = 1}, {share}},
         .is_down = true});
  });
  return uses;
}

}  // namespace hansa
