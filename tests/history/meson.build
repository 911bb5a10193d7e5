history_test = executable('history_test',
  'edn_test.cc', 'history_test.cc', 'journal_test.cc', 'packet_text_test.cc',
  # A relative `data` is relative to the source.
  cpp_args: '-DGYRE_DATA="' + meson.project_source_root() / get_option('data') + '"',
  dependencies: [history, quick_doctest])
test('history', history_test)
