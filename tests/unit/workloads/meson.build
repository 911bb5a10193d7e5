workloads_test = executable('workloads_test',
  'kafka_test.cc', 'key_groups_test.cc', 'txn_generator_test.cc', 'txn_test.cc',
  'workloads_test.cc',
  kwargs: cold_code, dependencies: [workloads, words, test_histories, doctest])
test('workloads', workloads_test,
  env: {'GYRE_SOURCE': meson.project_source_root()})
