#include "src/platform/storage/storage_meter.hpp"

#include "hansa/types/billing_api.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/volume_handler.hpp"
#include "src/platform/orgs/directory.hpp"

namespace hansa {

class StorageMeter::Readings final : public AdapterState {
 public:
  explicit Readings(const StorageMeter& meter) : meter_(meter) {}

  void read_prices() {
    meter_.controller_(daemon_, billing_call(ShowSelling{}), [&meter = meter_](const ApiReply& reply) {
      if (!reply) return;
      meter.adapter_.tell(
          [report = std::get<BillingAnswer>(*reply).report](Readings& readings) { readings.measure(report->selling); });
    });
  }
  bool tick() override {
    if (!rests_) read_prices();
    return !rests_;
  }

 private:
  // While storage is free of charge, still reports 0 bytes, so that the controller bills what earlier days have cost.
  void measure(const SellingPrices& prices) {
    rests_ = !prices.changed.known();
    if (rests_) return;
    const auto organisations = meter_.directory_.organisations();
    if (!organisations) return;
    ChargeStorage call;
    for (const auto& each : *organisations) {
      if (each.was_approved()) call.bytes[each.id] = prices.storage_price.is_zero() ? 0 : bytes_of(each.id);
    }
    meter_.controller_(daemon_, billing_call(std::move(call)), [](const ApiReply&) {});
  }

  std::uint64_t bytes_of(const std::string& organisation) const {
    return meter_.volumes_.quota({.user = platform_user(organisation, std::string(person_id_size, '0'))}).used_bytes;
  }

  const StorageMeter& meter_;
  const Caller daemon_{.user = "hansad", .is_operator = true};
  bool rests_ = false;
};

StorageMeter::StorageMeter(AskController controller, const platform::Directory& directory, VolumeHandler& volumes,
                           AdapterHost& adapters)
    : controller_(std::move(controller)),
      directory_(directory),
      volumes_(volumes),
      adapter_(adapters, {.name = "storage_meter",
                          .make_state = [this] { return std::make_unique<Readings>(*this); },
                          .tick_every = std::chrono::minutes(1)}) {}

void StorageMeter::read_prices() const {
  adapter_.tell([](Readings& readings) { readings.read_prices(); });
}

}  // namespace hansa
