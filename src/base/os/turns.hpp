// Turns: a round robin on each level of a ShareHolder. Sites take turns, the parties of a site take turns within their
// site's turn, and the people of a party within their party's turn. Each person has one line of items.
#pragma once

#include <algorithm>
#include <list>
#include <string>

#include "src/base/os/share_holder.hpp"

namespace hansa {

template <class Item>
class Turns {
 public:
  using Line = std::list<Item>;

  // A holder that has no line yet gets a new one, whose turn comes last. The caller must not leave the line empty.
  Line& line_of(const ShareHolder& holder) {
    auto& person = root_.child(holder.site).child(party_name(holder)).child(holder.person);
    person.holder = holder;
    return person.line;
  }

  void remove(const ShareHolder& holder, const Item& item) {
    line_of(holder).remove(item);
    root_.drop_empty();
  }

  // Offers the turn to each line in order, until `take(holder, line)` returns true. That holder then goes last on each
  // level. `take` may change its line, and nothing else.
  template <class Take>
  bool next(const Take& take) {
    return root_.next(take);
  }

  bool empty() const { return root_.is_empty(); }

 private:
  // An operator's token may have the same name as a user, so a suffix keeps the two parties apart.
  static std::string party_name(const ShareHolder& holder) {
    return holder.is_operator ? holder.party + '\n' : holder.party;
  }

  struct Node {
    bool is_empty() const { return children.empty() && line.empty(); }

    Node& child(const std::string& wanted) {
      const auto found = std::ranges::find(children, wanted, &Node::name);
      if (found != children.end()) return *found;
      children.emplace_back().name = wanted;
      return children.back();
    }

    void drop_empty() {
      for (auto& each : children) each.drop_empty();
      children.remove_if([](const Node& each) { return each.is_empty(); });
    }

    template <class Take>
    bool next(const Take& take) {
      if (!line.empty()) return take(holder, line);
      for (auto each = children.begin(); each != children.end(); ++each) {
        if (!each->next(take)) continue;
        children.splice(children.end(), children, each);
        if (children.back().is_empty()) children.pop_back();
        return true;
      }
      return false;
    }

    std::string name;
    std::list<Node> children;  // the first has the next turn
    ShareHolder holder;        // `holder` and `line` are set only in a leaf, which stands for a person
    Line line;
  };

  Node root_;
};

}  // namespace hansa
