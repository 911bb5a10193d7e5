# Histories in short notations and at random, and slow judges that are right because they are simple.
test_histories = declare_dependency(dependencies: checkers, link_with: static_library('test_histories',
  'kafka_naive.cc', 'linear_naive.cc', 'naive.cc', 'notation.cc', 'txn_naive.cc', 'txn_notation.cc', 'txn_random.cc',
  kwargs: hot_test_code, dependencies: checkers))
checkers_test = executable('checkers_test',
  'agreement_test.cc', 'chain_clocks_test.cc', 'kafka_test.cc', 'linearizable_test.cc', 'lock_test.cc', 'reference_test.cc',
  'serial_test.cc', 'set_full_test.cc', 'small_objects_test.cc', 'transactions_test.cc', 'verdicts_test.cc',
  kwargs: hot_test_code, dependencies: [test_histories, words, doctest])
checkers_env = {'GYRE_DATA': test_data}
test('checkers', checkers_test, env: checkers_env, timeout: 600)
test('checkers_all', checkers_test, env: checkers_env + {'RANDOM_HISTORIES': '100000'}, suite: 'wide', timeout: 3600)
