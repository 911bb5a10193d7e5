loop_lib = static_library('loop',
  'assertion_line.cc', 'assertions.cc', 'coverage.cc', 'disturber.cc', 'engine_link.cc', 'failure_watch.cc',
  'fault_injector.cc', 'fault_target.cc', 'final_phase.cc', 'harness.cc', 'node_names.cc', 'outage_watch.cc',
  'error_log.cc', 'liveness.cc', 'server_examination.cc', 'stall.cc', 'traffic_watch.cc',
  'server_faults.cc', 'server_slots.cc', 'servers.cc', 'simulation.cc', 'storm.cc', 'work_budget.cc',
  kwargs: hot_code, dependencies: [clients])
loop = declare_dependency(link_with: loop_lib, dependencies: [clients])
