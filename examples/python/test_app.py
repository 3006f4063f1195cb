import unittest

from app import handler


class HandlerTest(unittest.TestCase):
    def test_counts_words_whatever_their_case(self) -> None:
        result = handler({"text": "To be, or not to be", "top": 2}, None)
        self.assertEqual({"words": 6, "top": {"to": 2, "be": 2}}, result)

    def test_refuses_what_is_no_text(self) -> None:
        with self.assertRaises(ValueError):
            handler({"text": 7}, None)
