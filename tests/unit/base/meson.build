base_test = executable('base_test',
  'file_test.cc', 'json_test.cc', 'owned_directory_test.cc', 'rng_test.cc', 'spelling_test.cc', 'values_test.cc',
  kwargs: cold_code, dependencies: [base, doctest, simdjson, threads])
test('base', base_test)
# Where CHECK is ours, not doctest's.
check_test = executable('check_test', 'check_test.cc', kwargs: cold_code, dependencies: [base, doctest])
test('check', check_test)
