// NVIDIA's rules on drivers, CUDA versions and card memory. Sources: docs/contributors/internals/accelerators.md.
#include "hansa/types/cards.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "hansa/types/letter_case.hpp"

namespace hansa {
namespace {

constexpr CudaVersion per_major = 1'000, per_minor = 10;

// The first driver of each version of CUDA.
constexpr std::pair<std::uint32_t, CudaVersion> first_drivers[] = {
    {410, 10'000}, {418, 10'010}, {440, 10'020}, {450, 11'000}, {455, 11'010}, {460, 11'020}, {465, 11'030},
    {470, 11'040}, {495, 11'050}, {510, 11'060}, {515, 11'070}, {520, 11'080}, {525, 12'000}, {530, 12'010},
    {535, 12'020}, {545, 12'030}, {550, 12'040}, {555, 12'050}, {560, 12'060}, {565, 12'070}, {570, 12'080},
    {575, 12'090}, {580, 13'000}, {590, 13'010}, {595, 13'020}, {610, 13'030}};

std::uint32_t leading_number(std::string_view text) {
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::string_view take_until(char separator, std::string_view& text) {
  const auto piece = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), piece.size() + 1));
  return piece;
}

// Conditions that must all hold, as in "brand=tesla,driver>=535,driver<536".
struct Alternative {
  CudaVersion least = 0;
  bool is_one_branch = false;
};

Alternative read_alternative(std::string_view text) {
  Alternative read;
  while (!text.empty()) {
    const auto condition = take_until(',', text);
    const auto value = condition.substr(std::min(condition.size(), condition.find_first_of("0123456789")));
    if (condition.starts_with("cuda>") || condition.starts_with("cuda="))
      read.least = std::max(read.least, parse_cuda_version(value));
    if (condition.starts_with("driver>")) read.least = std::max(read.least, cuda_of_driver(value));
    read.is_one_branch = read.is_one_branch || condition.starts_with("driver<");
  }
  return read;
}

}  // namespace

// The advertised memory of a card. Some cards report a sixteenth less, because they use that part for ECC.
std::uint64_t nominal_gib(std::uint64_t measured_mib) {
  const auto whole_gib = [](std::uint64_t mib) { return mib / 1'024 + (mib % 1'024 > 0 ? 1 : 0); };
  const auto plain = whole_gib(measured_mib), with_ecc = whole_gib(measured_mib + measured_mib / 15);
  return plain % 8 != 0 && with_ecc % 8 == 0 ? with_ecc : plain;
}

CudaVersion parse_cuda_version(std::string_view text) {
  constexpr std::uint32_t part_max = 99;
  const auto major = leading_number(take_until('.', text));
  return major == 0 ? 0 : std::min(major, part_max) * per_major + std::min(leading_number(text), part_max) * per_minor;
}

std::string cuda_version_text(CudaVersion version) {
  return std::to_string(version / per_major) + "." + std::to_string(version % per_major / per_minor);
}

CudaVersion cuda_of_driver(std::string_view version) {
  CudaVersion served = 0;
  for (const auto& [branch, cuda] : first_drivers) {
    if (branch <= leading_number(version)) served = cuda;
  }
  return served;
}

CudaNeed cuda_need_in(const std::vector<std::string>& environment) {
  std::string text;
  for (std::string_view entry : environment) {
    const auto name = take_until('=', entry);
    if (name == "NVIDIA_DISABLE_REQUIRE" && (entry == "1" || in_lower_case(entry) == "true")) return {};
    if (name == "NVIDIA_REQUIRE_CUDA") text = in_lower_case(entry);
  }
  CudaNeed need;
  for (std::string_view rest = text; !rest.empty();) {
    const auto [least, is_one_branch] = read_alternative(take_until(' ', rest));
    if (least == 0) continue;
    if (!is_one_branch) need.version = need.version == 0 ? least : std::min(need.version, least);
    if (is_one_branch && std::ranges::count(need.with_compat, least) == 0) need.with_compat.push_back(least);
  }
  return need.version == 0 ? CudaNeed() : need;
}

bool takes_compat(std::string_view model) {
  const auto name = in_lower_case(model);
  return std::ranges::none_of(std::initializer_list<const char*>{"geforce", "titan", "rtx", "gtx", "quadro", "090"},
                              [&](const char* word) { return name.contains(word); });
}

// Since CUDA 11, a driver runs programs of later minor versions.
bool driver_serves(CudaVersion driver, const CudaNeed& need, bool has_compat) {
  if (driver == 0 || driver >= need.version) return true;
  if (driver >= 11 * per_major && driver / per_major == need.version / per_major) return true;
  return has_compat && std::ranges::count(need.with_compat, driver) > 0;
}

}  // namespace hansa
