// StorageMeter: tells the controller each minute what a platform's organisations store. It rests until the operator has
// set selling prices. Any thread.
#pragma once

#include "src/base/os/adapter.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

class VolumeHandler;
namespace platform {
class Directory;
}

class StorageMeter {
 public:
  // All that is referred to outlives the adapters.
  StorageMeter(AskController controller, const platform::Directory& directory, VolumeHandler& volumes,
               AdapterHost& adapters);

  // Once the controller runs, and whenever its prices may have changed.
  void read_prices() const;

 private:
  class Readings;

  AskController controller_;
  const platform::Directory& directory_;
  VolumeHandler& volumes_;
  Adapter<Readings> adapter_;
};

}  // namespace hansa
