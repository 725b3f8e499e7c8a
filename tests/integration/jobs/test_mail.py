"""What a site hands to its mailer, as a mail program reads it."""
import email
import email.policy
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from person import AtHome, Person
from sites import Federation, wait_until

NAMES = ["plain", "训练 große Modelle", "太湖" * 30, "=?UTF-8?Q?other?="]


class Subjects(unittest.TestCase):
    def expect_names_in_subjects(self, mailer_name, write_mail):
        sites = Federation(home="name=cpu,nodes=1,cpus=4,memory_gb=8")
        self.addCleanup(sites.close)
        mailer = Path(sites.folder) / mailer_name
        mailer.write_text(f'#!/bin/sh\n{write_mail} > "$0.new" && mv "$0.new" "$0.sent"\n')
        mailer.chmod(0o755)
        sites.home.set("", f'mailer = "{mailer}"')
        sites.start()
        me, sent = Person(sites.home), mailer.with_suffix(".sent")
        for name in NAMES:
            job = me.sbatch("true", f"-J '{name}' --mail-type=BEGIN")
            wait_until(sent.exists, f"the start of {name} is mailed")
            mail = sent.read_bytes()
            sent.unlink()
            header = mail.split(b"\n\n")[0]
            self.assertTrue(header.isascii(), header)
            self.assertEqual(email.message_from_bytes(mail, policy=email.policy.default)["Subject"],
                             f"Hansa Job_id={job} Name={name} Began")
            yield header

    def test_sendmail_gets_short_lines_of_ascii_that_read_as_the_jobs_name(self):
        for header in self.expect_names_in_subjects("sendmail", "cat"):
            self.assertLessEqual(max(map(len, header.splitlines())), 76)

    def test_mail_gets_one_line_of_ascii_that_reads_as_the_jobs_name(self):
        for header in self.expect_names_in_subjects("mail", '{ printf "Subject: %s\\n\\n" "$2"; cat; }'):
            self.assertEqual(len(header.splitlines()), 1)


class Dependencies(AtHome):
    @classmethod
    def configure(cls):
        cls.mail = Path(cls.sites.folder) / "mail"
        cls.mail.write_text('#!/bin/sh\necho "$@" >> "$0.sent"\n')
        cls.mail.chmod(0o755)
        cls.home.set("", f'mailer = "{cls.mail}"')

    def test_a_dependency_that_can_never_hold_is_mailed_once_to_those_who_asked(self):
        def told():
            sent = self.mail.with_suffix(".sent")
            return re.findall(r"Name=(\w+) Invalid dependency", sent.read_text() if sent.exists() else "")

        fails = self.me.sbatch("false", "-H")
        for words in ("-J silent --mail-type=BEGIN", "-J before --mail-type=INVALID_DEPEND", "-J array -a 1-3 --mail-type=ALL"):
            self.me.sbatch("true", f"-d afterok:{fails} {words}")
        self.me.run(f"scontrol release {fails}; hansa wait {fails}")
        self.me.sbatch("true", f"-d afterok:{fails} -J after --mail-type=INVALID_DEPEND")
        wait_until(lambda: "after" in told(), "the last one is mailed")
        self.assertEqual(told(), ["before", "array", "after"])


if __name__ == "__main__":
    unittest.main()
