wire_test = executable('wire_test', 'decode_test.cc', 'sample_conversations.cc', override_options: separate_files,
  include_directories: root, dependencies: [base, wire, doctest])
test('wire', wire_test, timeout: 180)
