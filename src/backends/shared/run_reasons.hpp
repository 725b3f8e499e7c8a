// Why a run ended, as its wrapper and the backends write it down.
//
// The wrapper is a small program that knows no ReasonCode. A test finds each of these sentences in
// src/types/reason_text.cpp.
#pragma once

#include <array>

namespace hansa::run_reasons {

inline constexpr const char* cancelled = "cancelled";
inline constexpr const char* disk_limit = "it used more disk space than one run may use";
inline constexpr const char* lease_over = "its lease ran out";
inline constexpr const char* lease_over_before_start = "its lease ran out before it could start";
inline constexpr const char* machine_restarted = "the machine was restarted while it ran";
inline constexpr const char* returned = "returned to its origin";
inline constexpr const char* start_revoked = "its start was revoked before it began";
inline constexpr const char* stopped_before_start = "stopped before it started";
inline constexpr const char* stopped_by_hand = "its wrapper was told to stop it";
inline constexpr const char* wrapper_killed = "its wrapper was killed, and the job with it";
inline constexpr const char* wrapper_terminated = "its wrapper received SIGTERM";

inline constexpr std::array all{cancelled,         disk_limit,     lease_over,        lease_over_before_start,
                                machine_restarted, returned,       start_revoked,     stopped_before_start,
                                stopped_by_hand,   wrapper_killed, wrapper_terminated};

}  // namespace hansa::run_reasons
