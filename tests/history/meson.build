history_test = executable('history_test',
  'edn_test.cc', 'history_test.cc', 'journal_test.cc', 'packet_text_test.cc',
  kwargs: cold_code, dependencies: [history, doctest])
test('history', history_test, env: {'GYRE_DATA': meson.project_source_root() / get_option('data')})
