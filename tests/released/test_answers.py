"""What the comparison takes for a break, and what not."""
import unittest

import answers
import archive

JOB = ['{"id": "taihu-1", "state": "PENDING", "age_s": "<number>", "detail": "<text>", "task": null}']


class Json(unittest.TestCase):
    def lost(self, text, recorded=None):
        return answers.complaints(recorded or JOB, text)

    def test_what_a_release_may_change(self):
        self.assertEqual(self.lost('{"new": 1, "task": null, "detail": "said otherwise", "age_s": 7.5, "state": "PENDING", '
                                   '"id": "taihu-1"}'), [])
        self.assertEqual(self.lost('[{"id": 2}, {"id": 1}]', ['[{"id": 1}, {"id": 2}]']), [])

    def test_a_field_that_is_gone(self):
        self.assertEqual(self.lost('{"id": "taihu-1", "state": "PENDING", "detail": "a", "task": null}'), ["age_s is gone"])

    def test_a_field_of_another_type(self):
        self.assertEqual(len(self.lost('{"id": 1, "state": "PENDING", "age_s": "7", "detail": "a", "task": null}')), 2)
        self.assertEqual(self.lost('{"held": 0}', ['{"held": false}']), ["held is 0, not false"])

    def test_another_word(self):
        self.assertEqual(self.lost('{"id": "taihu-1", "state": "WAITING", "age_s": 7, "detail": "a", "task": null}'),
                         ['state is "WAITING", not "PENDING"'])

    def test_a_list_that_is_longer_or_shorter(self):
        self.assertEqual(len(self.lost("[1, 2, 3]", ["[1, 2]"])), 1)
        self.assertEqual(len(self.lost("[1, 1]", ["[1, 2]"])), 1)

    def test_text_instead_of_json(self):
        self.assertEqual(len(self.lost("PENDING")), 1)


class Text(unittest.TestCase):
    def lost(self, recorded, text):
        return answers.complaints(recorded, text)

    def test_a_sentence_is_reworded(self):
        self.assertEqual(self.lost(["~ there is no job"], "no such job\n"), [])

    def test_a_line_is_added_beside_cells(self):
        self.assertEqual(self.lost([": Submitted batch job taihu-1"], "a remark\nSubmitted batch job taihu-1\n"), [])

    def test_a_column_is_added_at_the_end(self):
        self.assertEqual(self.lost([": JOBID  STATE", ": 1  PENDING"], "JOBID   STATE    MORE\n1       PENDING  x\n"), [])

    def test_a_column_is_renamed_or_moved(self):
        self.assertEqual(self.lost([": JOBID  STATE"], "ID  STATE\n"), ["missing: : JOBID  STATE"])
        self.assertEqual(self.lost([": JOBID  STATE"], "JOBID  MORE  STATE\n"), ["missing: : JOBID  STATE"])

    def test_what_programs_read_is_kept_whole(self):
        self.assertEqual(self.lost(["| 1"], "1\n"), [])
        self.assertEqual(len(self.lost(["| 1"], " 1\n")), 1)
        self.assertEqual(len(self.lost(["| 1"], "1\na remark\n")), 1)
        self.assertEqual(len(self.lost(["|"], "a remark\n")), 1)

    def test_order_counts_but_for_marked_lines(self):
        self.assertEqual(len(self.lost([": a", ": b"], "b\na\n")), 1)
        self.assertEqual(self.lost(["+ a <number>", "+ b <number>"], "b 2\na 1.5e-05\n"), [])


class Archive(unittest.TestCase):
    def test_a_value_tells_its_length_when_it_is_replaced(self):
        text = "name 5\n/long\nother 2\nab\n"
        self.assertEqual(archive.replace(text, {"/long": "@F@"}), "name 3\n@F@\nother 2\nab\n")

    def test_a_path_in_a_record_tells_its_length_too(self):
        short, long = b"\x92\xa5@F@/a\x01", b"\x92\xd9\x2a" + b"/" * 40 + b"/a\x01"
        rows = [f"INSERT INTO jobs VALUES(X'{record.hex().upper()}');" for record in (short, long)]
        self.assertEqual(archive.replace(rows[0], {"@F@": "/" * 40}), rows[1])
        self.assertEqual(archive.replace(rows[1], {"/" * 40: "@F@"}), rows[0])


if __name__ == "__main__":
    unittest.main(verbosity=2)
