"""The command in a real terminal: hansa top, and Chinese."""
import json
import os
import shutil
import signal
import subprocess
import tempfile
import unittest

import support  # noqa: F401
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

    def test_common_mistakes_are_explained_in_chinese(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        self.type(f"export LANG=zh_CN.UTF-8; cd {folder}; printf '[guests]\\notherwise = 1' > policy.toml")
        for line, text in {"submit --input nope --wrap true": "没有匹配的文件",
                           "submit --array 5-1 --wrap true": "“5-1”不是 0 至 4000000 内的下标",
                           "submit -d soon:1 --wrap true": "“soon:1”的类型未知",
                           "submit < policy.toml": "标准输入中的脚本",
                           "dataset add a nope": "无法打开目录",
                           "join abc": "这不是邀请",
                           "ban wujiang": "站点不能封禁自己",
                           "site check nowhere": "没有名为 nowhere 的站点",
                           "init new --site A_": "“A_”不是站点名称",
                           "policy check policy.toml": "第 2 行：[guests] 中的“otherwise”必须是“accept”或“decline”",
                           "simulate": "请用 --jobs FILE 指定",
                           "join abc | cat": "this is not an invitation"}.items():
            self.type(f"hansa {line}")
            self.shows(text)

    def test_reports_warnings_and_remarks_are_in_chinese(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        self.type(f"cd {folder}; printf '#!/bin/sh\\n#SBATCH --nice\\n' > s; printf '[send]\\notherwise = \"keep\"' > p")
        self.type("echo [ > bad; job=$(hansa submit --parsable --hold --travel never s); export LANG=zh_CN.UTF-8")
        for line, text in {"submit --test-only s": "没有站点会采用 --nice",
                           "submit --test-only -c 999 -G 2 s": "2 张加速卡, 999 核",
                           "why $job": "的状态为 等待中",
                           "capacity": "在线",
                           "job $job": "1 核",
                           "policy test --user a --policy p": "没有规则",
                           "policy test --policy bad": "草稿",
                           "site check taihu --short": "正常（名称、路由",
                           "site check nowhere": "名称 检查未通过",
                           "init new --site new": "中就绪",
                           "job 999 >/dev/null": "没有作业"}.items():
            self.type(f"hansa {line}")
            self.shows(text)

    def test_an_error_has_its_sentence_among_its_values(self):
        problem = json.loads(self.user("old").ask("/v1/scripts", {"script": "#!/bin/sh\n#SBATCH -t soon\n"}).body)
        self.assertEqual(problem["values"]["text"], problem["detail"])

    def test_a_mistake_in_a_script_reaches_the_page_with_codes_throughout(self):
        answer = self.user("writer").ask("/v1/scripts", {"script": "#!/bin/sh\n#SBATCH -t soon\n"}).body
        self.assertIn(b'"not_a_time"', answer)
        self.assertNotIn(b'"said"', answer)


if __name__ == "__main__":
    unittest.main()
