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
  // Everything that is passed by reference must outlive the actors of `adapters`.
  StorageMeter(AskController controller, const platform::Directory& directory, VolumeHandler& volumes,
               AdapterHost& adapters);

  // Fetches the selling prices and measures. Call it once the controller runs, and when the prices may have changed.
  void read_prices() const;

 private:
  class Readings;

  AskController controller_;
  const platform::Directory& directory_;
  VolumeHandler& volumes_;
  Adapter<Readings> adapter_;
};

}  // namespace hansa
