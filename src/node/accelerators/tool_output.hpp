// Reads what the vendors' tools print. Each function fills in the cards that the text describes, and takes any bytes.
#pragma once

#include <string>
#include <string_view>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

// Fields that every driver since 450 knows: one unknown field fails the whole query.
inline constexpr const char* nvidia_query =
    "--query-gpu=pci.bus_id,memory.total,memory.used,utilization.gpu,mig.mode.current,"
    "ecc.errors.uncorrected.volatile.total,pstate,name";

// Each returns whether the text describes any card. If so, the cards that it does not mention are marked as lost.
// `is_cut_short` is set if nvidia-smi stopped at a lost card, so that the others must be queried one by one.
bool read_nvidia_smi(const std::string& text, Cards& cards, bool& is_cut_short);
bool read_npu_smi(const std::string& text, Cards& cards);
bool read_cnmon(const std::string& text, Cards& cards);

// Whether a tool printed an error in the place of a value. "[N/A]" and "[Not Supported]" are no errors.
bool is_error_of_tool(const std::string& cell);
// The rest of the first line that begins with `name`, without the spaces around it.
std::string value_after(std::string_view name, const std::string& text);
// "0000:3b:00.0" for "GPU 00000000:3B:00.0: lost"; empty if the text has no address.
std::string bus_address_in(const std::string& text);

}  // namespace hansa
