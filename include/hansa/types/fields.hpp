// One list of a struct's fields, read by everything that walks it: codec, journal, equality, hash, golden tests.
//
// A value type says `HANSA_FIELDS(a, b, c)` once, and visit_fields() calls a visitor with all of them. The order is the
// order on the wire and in the journal, so fields are appended, never moved: a reader fills what is missing with
// defaults and skips what it does not know.
//
// `appended_group` stands before fields that were appended together. The last groups are not encoded while they hold
// their defaults, so a value that does not use them keeps its bytes, its hash and its signature.
#pragma once

#include <concepts>
#include <cstddef>
#include <memory>
#include <utility>

#define HANSA_FIELDS(...)                                \
  using HasFieldsMark = void;                            \
  template <class Visitor>                               \
  decltype(auto) visit_fields(Visitor&& visitor) {       \
    return visitor(__VA_ARGS__);                         \
  }                                                      \
  template <class Visitor>                               \
  decltype(auto) visit_fields(Visitor&& visitor) const { \
    return visitor(__VA_ARGS__);                         \
  }

namespace hansa {

template <class T>
concept HasFields = requires {
  typename T::HasFieldsMark;
};

struct AppendedGroup {};
inline constexpr AppendedGroup appended_group{};

class UsedFieldCounter {
 public:
  void add(AppendedGroup, AppendedGroup) { is_group_used_ = false; }
  template <class Field>
  void add(const Field& field, const Field& usual) {
    ++seen_;
    is_group_used_ = is_group_used_ || !(field == usual);
    if (is_group_used_) used_ = seen_;
  }
  std::size_t used() const { return used_; }

 private:
  std::size_t seen_ = 0;
  std::size_t used_ = 0;
  bool is_group_used_ = true;
};

// How many of a T's fields are encoded.
template <class T, class... Fields>
std::size_t count_used_fields([[maybe_unused]] const Fields&... field) {
  if constexpr ((std::same_as<Fields, AppendedGroup> || ...)) {
    static const T defaults{};
    UsedFieldCounter counter;
    defaults.visit_fields([&](const Fields&... usual) { (counter.add(field, usual), ...); });
    return counter.used();
  } else {
    return sizeof...(Fields);
  }
}

// An immutable value held by many: a job's request sits in the origin's record, in a call for bids and in an award
// at once, and only one copy of it exists. All default values are one object, so that what most of 100,000 records do
// not have costs each of them a pointer. Compares by value; never null.
template <class T>
class Shared {
 public:
  Shared() : value_(empty()) {}
  Shared(T value) : value_(std::make_shared<const T>(std::move(value))) {}

  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }
  bool same_object(const Shared& other) const { return value_ == other.value_; }
  // A copy that only this one holds, to be changed.
  T& edit() {
    auto own = std::make_shared<T>(*value_);
    value_ = own;
    return *own;
  }

  friend bool operator==(const Shared& a, const Shared& b) { return a.value_ == b.value_ || *a.value_ == *b.value_; }

 private:
  static const std::shared_ptr<const T>& empty() {
    static const auto value = std::make_shared<const T>();
    return value;
  }
  std::shared_ptr<const T> value_;
};

// A value that most records do not have, or have as T{}: a pointer until somebody sets it. Copies and compares by
// value.
template <class T>
class Rare {
 public:
  Rare() = default;
  Rare(T value) : value_(value == T{} ? nullptr : std::make_unique<T>(std::move(value))) {}
  template <class U>
  requires std::convertible_to<U, T> Rare(U&& value) : Rare(T(std::forward<U>(value))) {}
  Rare(const Rare& other) : value_(other.value_ ? std::make_unique<T>(*other.value_) : nullptr) {}
  Rare(Rare&&) noexcept = default;
  Rare& operator=(Rare other) noexcept {
    value_ = std::move(other.value_);
    return *this;
  }

  const T& operator*() const { return value_ ? *value_ : empty(); }
  const T* operator->() const { return &**this; }
  T* if_set() { return value_.get(); }
  T& edit() {
    if (!value_) value_ = std::make_unique<T>();
    return *value_;
  }

  friend bool operator==(const Rare& a, const Rare& b) { return *a == *b; }

 private:
  static const T& empty() {
    static const T value{};
    return value;
  }
  std::unique_ptr<T> value_;
};

}  // namespace hansa
