history_test = executable('history_test',
  'edn_test.cc', 'history_test.cc', 'journal_test.cc', 'packet_text_test.cc',
  kwargs: cold_code, dependencies: [history, doctest])
test('history', history_test, env: {'GYRE_DATA': test_data})
# `gyre check` on the files of other tools.
foreach name : ['files', 'kinds']
  test('histories_' + name, find_program('python3'), args: ['-B', files(name + '_test.py'), gyre], timeout: 120)
endforeach
