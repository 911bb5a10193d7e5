sim_test = executable('sim_test',
  'assertions_test.cc', 'client_test.cc', 'coverage_test.cc', 'envelope_test.cc', 'event_queue_test.cc', 'fault_plan_test.cc',
  'fault_scheduler_test.cc', 'faults_test.cc', 'generator_test.cc', 'harness_test.cc', 'node_clock_test.cc', 'outage_watch_test.cc',
  'packet_transit_test.cc', 'scale_test.cc', 'simulation_test.cc', 'test_failure_test.cc',
  kwargs: cold_code, dependencies: [sim, words, doctest, simdjson])
test('sim', sim_test, env: {'GYRE_SOURCE': meson.project_source_root()}, timeout: 300)
