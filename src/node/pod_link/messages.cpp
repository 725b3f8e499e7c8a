#include "src/node/pod_link/messages.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "src/base/os/step_log.hpp"

namespace hansa::kubernetes {
namespace {

// Cuts and sanitises a text from a pod. The text is untrusted, because the job may have written it.
std::string short_text(std::string_view text) {
  return shown_as_utf8(cut_to_bytes(text, 512));
}

}  // namespace

std::string Hello::to_text() const {
  FieldText out;
  out.add("purpose", static_cast<std::int64_t>(purpose));
  out.add("instance", instance);
  return out.text();
}

std::optional<Hello> Hello::from(const FieldText& in) {
  const auto purpose = in.number("purpose");
  if (purpose < 0 || purpose > static_cast<int>(Purpose::exec) || in.find("instance").empty()) return std::nullopt;
  return Hello{static_cast<Purpose>(purpose), short_text(in.find("instance"))};
}

std::string Report::to_text(std::int64_t clock_us) const {
  FieldText out;
  out.add("clock_us", clock_us);
  out.add("stage", static_cast<std::int64_t>(stage));
  out.add("node", node);
  out.add("address", address);
  out.add("problem", problem);
  out.add("started_ms", started_ms);
  out.add("terminating", is_terminating);
  out.add("status", status);
  out.add("steps", steps_as_text(steps));
  out.add("use", use);
  out.add("lacks_room", lacks_room);
  out.add("idle", is_idle);
  if (workspace_round) out.add("workspace_round", *workspace_round);
  out.add("workspace_unsent", is_workspace_unsent);
  out.add("restless_file", restless_file);
  return out.text();
}

Report Report::from(const FieldText& in) {
  const auto stage = std::clamp<std::int64_t>(in.number("stage"), 0, static_cast<int>(PodStage::ended));
  return {.stage = static_cast<PodStage>(stage),
          .node = short_text(in.find("node")),
          .address = short_text(in.find("address")),
          .problem = short_text(in.find("problem")),
          .started_ms = in.number("started_ms"),
          .is_terminating = in.number("terminating") != 0,
          .status = std::string(in.find("status").substr(0, small_file_bytes_max)),
          .steps = steps_in_text(in.find("steps")),
          .use = std::string(in.find("use").substr(0, small_file_bytes_max)),
          .lacks_room = in.number("lacks_room") != 0,
          .is_idle = in.number("idle") != 0,
          .workspace_round =
              in.find("workspace_round").empty() ? std::nullopt : std::optional(in.number("workspace_round")),
          .is_workspace_unsent = in.number("workspace_unsent") != 0,
          .restless_file = short_text(in.find("restless_file"))};
}

std::string Orders::to_text() const {
  FieldText out;
  out.add("granted", granted);
  for (const auto& address : addresses) out.add("address", address);
  out.add("lease_until_us", lease_until_us);
  if (stop) out.add("stop", static_cast<std::int64_t>(*stop));
  out.add("signals", signals);
  out.add("wants_results", wants_results);
  out.add("dismissed", dismissed);
  for (const auto& exec : execs) out.add("door", exec);  // the key that pods of release 0.4.0 read
  out.add("notice", notice);
  out.add("checkpoint_round", checkpoint_round);
  out.add("workspace_round", workspace_round);
  return out.text();
}

Orders Orders::from(const FieldText& in) {
  Orders orders{.granted = std::string(in.find("granted")),
                .addresses = in.all("address"),
                .lease_until_us = in.number("lease_until_us"),
                .signals = std::string(in.find("signals")),
                .wants_results = in.number("wants_results") != 0,
                .dismissed = in.number("dismissed") != 0,
                .checkpoint_round = in.number("checkpoint_round")};
  orders.notice = in.find("notice");
  if (!in.find("stop").empty()) orders.stop = static_cast<StopRequest>(in.number("stop"));
  orders.execs = in.all("door");
  orders.workspace_round = in.number("workspace_round");
  return orders;
}

}  // namespace hansa::kubernetes
