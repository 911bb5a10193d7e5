trace_lib = static_library('trace',
  'body_scan.cc', 'chains.cc', 'command_requests.cc', 'connections.cc', 'event_links.cc', 'faults.cc', 'fields.cc',
  'linker.cc', 'log_line.cc', 'node_log.cc', 'operation.cc', 'recorder.cc', 'trace.cc', 'traffic.cc',
  include_directories: root, dependencies: [checkers, sim, tools_base])
trace = declare_dependency(link_with: trace_lib, dependencies: [checkers, sim, tools_base])
