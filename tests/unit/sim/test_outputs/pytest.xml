<?xml version="1.0" encoding="utf-8"?><testsuites><testsuite name="pytest" errors="0" failures="4" skipped="0" tests="4" time="0.031" timestamp="2026-12-28T06:59:20.865147" hostname="ci"><testcase classname="test_shop" name="test_known" time="0.001"><failure message="assert 1 == 2">&gt;   def test_known(): assert 1 == 2
E   assert 1 == 2

test_shop.py:2: AssertionError</failure></testcase><testcase classname="test_shop" name="test_param[a - b]" time="0.001"><failure message="AssertionError: order-13 is lost&#10;assert 'a - b' == 'z'&#10;  - z&#10;  + a - b">x = 'a - b'

    @pytest.mark.parametrize("x", ["a - b", "c d"])
&gt;   def test_param(x): assert x == "z", "order-13 is lost"
E   AssertionError: order-13 is lost
E   assert 'a - b' == 'z'
E     - z
E     + a - b

test_shop.py:4: AssertionError</failure></testcase><testcase classname="test_shop" name="test_param[c d]" time="0.001"><failure message="AssertionError: order-13 is lost&#10;assert 'c d' == 'z'&#10;  - z&#10;  + c d">x = 'c d'

    @pytest.mark.parametrize("x", ["a - b", "c d"])
&gt;   def test_param(x): assert x == "z", "order-13 is lost"
E   AssertionError: order-13 is lost
E   assert 'c d' == 'z'
E     - z
E     + c d

test_shop.py:4: AssertionError</failure></testcase><testcase classname="test_shop.TestCart" name="test_total" time="0.000"><failure message="assert 3 == 4">self = &lt;test_shop.TestCart object at 0x7f0bdfaa6890&gt;

    def test_total(self):
        total = 3
&gt;       assert total == 4
E       assert 3 == 4

test_shop.py:8: AssertionError</failure></testcase></testsuite></testsuites>