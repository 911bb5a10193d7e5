trace_lib = static_library('trace',
  'body_scan.cc', 'call_graph.cc', 'chains.cc', 'command_requests.cc', 'connections.cc', 'delivery_order.cc',
  'faults.cc', 'linker.cc', 'log_line.cc', 'node_log.cc', 'operation.cc', 'pcap.cc',
  'reassembly.cc', 'service_call.cc', 'stacks_file.cc', 'tokens.cc', 'trace.cc', 'traffic.cc',
  'traffic_gap.cc',
  kwargs: hot_code, dependencies: [checkers, sim, tools_base, wire])
trace = declare_dependency(link_with: trace_lib, dependencies: [checkers, sim, tools_base, wire])
