wire_test = executable('wire_test', 'decode_test.cc', 'sample_conversations.cc',
  kwargs: hot_test_code + {'override_options': separate_files}, dependencies: [base, wire, doctest])
test('wire', wire_test, timeout: 180)
