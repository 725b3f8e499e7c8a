#include "src/node/run/run_cards.hpp"

namespace hansa {

void RunCards::add_to(FieldText& out) const {
  if (vendor.empty()) return;
  out.add("vendor", vendor);
  out.add("cards.pool", pool);
  for (const auto& id : ids) out.add("cards.id", id);
  for (const auto& id : own_ids) out.add("cards.own", id);
  out.add("cards.user", user);
  out.add("cards.scontrol", scontrol);
  for (const auto& folder : cdi.folders) out.add("cdi.folder", folder);
  out.add("cdi.kind", cdi.kind);
  for (const auto& word : cdi.words) out.add("cdi.word", word);
  out.add("cards.cuda", cuda);
  out.add("cards.given", are_given);
  out.add("cards.checked", are_checked);
  out.add("cards.unused", must_be_unused);
}

RunCards RunCards::from(const FieldText& in) {
  return {
      .vendor = std::string(in.find("vendor")),
      .pool = std::string(in.find("cards.pool")),
      .ids = in.all("cards.id"),
      .own_ids = in.all("cards.own"),
      .user = std::string(in.find("cards.user")),
      .scontrol = std::string(in.find("cards.scontrol")),
      .cdi = {.folders = in.all("cdi.folder"), .kind = std::string(in.find("cdi.kind")), .words = in.all("cdi.word")},
      .cuda = static_cast<CudaVersion>(in.number("cards.cuda")),
      .are_given = in.number("cards.given") != 0,
      .are_checked = in.number("cards.checked") != 0,
      .must_be_unused = in.number("cards.unused") != 0};
}

}  // namespace hansa
