"""The command in a real terminal: hansa top, and Chinese."""
import os
import shutil
import signal
import subprocess
import unittest

from sites import PROGRAMS, wait_until
from web_site import WebSite


@unittest.skipUnless(shutil.which("tmux"), "needs tmux")
class Terminal(WebSite):
    def tmux(self, *words):
        variables = {"PATH": f"{PROGRAMS}:{os.environ['PATH']}", "HANSA_SOCKET": f"{self.home.folder}/hansa.sock",
                     "LANG": "C.UTF-8"}
        return subprocess.run(["tmux", "-S", f"{self.sites.folder}/{id(self)}", "-f", "/dev/null", *words],
                              env=variables, check=True, capture_output=True, text=True).stdout

    def setUp(self):
        self.tmux("new-session", "-d", "-x", "120", "-y", "60", "sh")
        self.addCleanup(self.tmux, "kill-server")

    def shows(self, *texts):
        def screen():
            return self.tmux("capture-pane", "-pJ")
        try:
            wait_until(lambda: all(text in screen() for text in texts), texts)
        except AssertionError:
            self.fail(f"{texts} are not in\n{screen()}")

    def type(self, line):
        self.tmux("send-keys", line, "Enter")

    def test_top_follows_the_site_also_narrow_and_quits_while_the_daemon_is_silent(self):
        self.type('before=$(stty -g); hansa top && [ $before = $(stty -g) ] && echo clean-$?')
        self.shows("taihu 太湖", "nvidia-a100 8/8")
        job = self.home.submit("--hold", "--name", "训练" * 30, "--wrap", "true")
        self.shows(job, "训练训练", "Held")
        self.tmux("resize-window", "-x", "40", "-y", "14")
        self.shows("STATE    SITE", job, "Held")
        self.home.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.home.process.send_signal, signal.SIGCONT)
        self.shows("no answer; as of", job)
        self.tmux("send-keys", "q")
        self.shows("clean-0")

    def test_people_are_told_in_chinese_and_programs_in_english(self):
        self.type("export LANG=zh_CN.UTF-8")
        for line, texts in {"hansa submit --hold --wrap true": ["Submitted batch job", "作业最长可运行"],
                            "hansa queue": ["作业编号", "PENDING", "已挂起"],
                            "hansa queue --json": ['"reason":"Held"'],
                            "hansa queue | cat": ["JOBID", "RESOURCES"],
                            "hansa-squeue": ["PARTITION", "JobHeldUser"],
                            "hansa job 999": ["没有作业 wujiang-999"],
                            "hansa submit --mem lots --wrap true": ["不是内存大小", "参见 hansa submit --help"],
                            "hansa fetch --help": ["用法", "只列出结果及大小"]}.items():
            self.type(line)
            self.shows(*texts)


if __name__ == "__main__":
    unittest.main()
