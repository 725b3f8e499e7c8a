// hansa-top: draws `hansa top` with ncurses. Another thread asks the daemon, so that keys work while it is silent.
#include <unistd.h>

#include <algorithm>
#include <clocale>
#include <cstdlib>
#include <functional>
#include <future>

#include "src/base/os/find_program.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/clients/command/http/logins.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/verbs/top_screen.hpp"

#define NCURSES_NOMACROS
#include <curses.h>

namespace {

using hansa::from_environment;
using namespace hansa::client;
using namespace std::chrono_literals;

void open_terminal() {
  // Fall back to other UTF-8 locales: ssh often brings one that this machine lacks, and old distributions lack C.UTF-8.
  for (const char* locale : {"", "C.UTF-8", "en_US.UTF-8"}) {
    if (std::setlocale(LC_CTYPE, locale) != nullptr && MB_CUR_MAX > 1) break;
  }
  initscr();
  cbreak();
  noecho();
  curs_set(0);
  keypad(stdscr, true);
  timeout(100);
  if (!from_environment("NO_COLOR").empty() || start_color() == ERR) return;
  use_default_colors();
  init_pair(static_cast<short>(Colour::good), COLOR_GREEN, -1);
  init_pair(static_cast<short>(Colour::waiting), COLOR_YELLOW, -1);
  init_pair(static_cast<short>(Colour::bad), COLOR_RED, -1);
  init_pair(static_cast<short>(Colour::odd), COLOR_MAGENTA, -1);
}

void draw_line(int row, const std::vector<Cell>& cells) {
  wmove(stdscr, row, 0);
  auto room = static_cast<std::size_t>(COLS);
  for (const auto& cell : cells) {
    const auto text = cut_to_width(harmless(cell.text), room);
    attrset(cell.colour == Colour::faint ? A_DIM : COLOR_PAIR(static_cast<int>(cell.colour)));
    addstr(text.c_str());
    room -= shown_width(text);
  }
}

void follow_key(int key, const TopScreen& screen, TopView& view) {
  const int step = key == KEY_DOWN    ? 1
                   : key == KEY_UP    ? -1
                   : key == KEY_NPAGE ? LINES / 2
                   : key == KEY_PPAGE ? -LINES / 2
                                      : 0;
  view.first_row = std::min<std::size_t>(std::max(0, static_cast<int>(view.first_row) + step), screen.first_row_max);
  if (key == '\t') view.part = static_cast<TopView::Part>((static_cast<int>(view.part) + 1) % 3);
  if (key == 'm') view.only_own = !view.only_own;
  if (key == '\t' || key == 'm') view.first_row = 0;
  view.width = COLS;
  view.height = LINES;
}

[[noreturn]] void watch(Daemon& daemon) {
  TopScreen screen;
  TopView view, asked_for;
  std::future<hansa::Result<TopScreen>> answer;
  auto heard = std::chrono::steady_clock::now(), due = heard;
  for (int key = ERR; key != 'q' && key != 'Q' && isatty(STDIN_FILENO) != 0; key = getch()) {
    const auto now = std::chrono::steady_clock::now();
    follow_key(key, screen, view);
    if (!answer.valid() && (now >= due || view != asked_for)) {
      answer = std::async(
          std::launch::async,
          hansa::named_thread("reader", std::bind_front(read_top_screen, std::ref(daemon), asked_for = view)));
      due = now + 1s;
    }
    if (answer.valid() && answer.wait_for(20ms) == std::future_status::ready) {
      if (auto next = answer.get()) {
        screen = std::move(*next);
        heard = now;
      }
    }
    werase(stdscr);
    for (int row = 0; row < LINES - 1 && row < std::ssize(screen.lines); ++row) draw_line(row, screen.lines[row]);
    draw_line(LINES - 1, {top_footer(std::chrono::duration<double>(now - heard).count())});
  }
  endwin();
  std::_Exit(0);  // exit without waiting for the reader thread
}

}  // namespace

int main() try {
  auto address = chosen_daemon();
  if (!address) return complain(address.error().text), 2;
  set_language(language_of_terminal());
  Daemon daemon(std::move(*address));
  open_terminal();
  watch(daemon);
} catch (const std::exception& failure) {
  endwin();
  complain(failure.what());
  return 1;
}
