sim_lib = static_library('sim',
  'assertion_line.cc', 'assertions.cc', 'client.cc', 'client_threads.cc', 'command_node.cc', 'coverage.cc', 'envelope.cc', 'error_line.cc', 'event_queue.cc', 'failure_watch.cc', 'fault_injector.cc', 'fault_plan.cc', 'findings.cc', 'generator.cc',
  'harness.cc', 'node_clock.cc', 'packet_transit.cc', 'recovery.cc', 'retransmission.cc', 'server_faults.cc', 'server_node.cc', 'servers.cc', 'service_watch.cc',
  'simulation.cc', 'test_failure.cc', 'transit.cc',
  include_directories: root, dependencies: [history, net, faults, simdjson])
sim = declare_dependency(link_with: sim_lib, dependencies: [history, net, faults])
