debug_lib = static_library('debug',
  'gdb_connection.cc', 'gdb_stub.cc', 'monitor.cc', 'replay_process.cc', 'run_map.cc', 'session.cc', 'spare_replays.cc', 'symbol_files.cc',
  'thread_locals.cc', 'timeline.cc',
  kwargs: tool_code, dependencies: [run, host_debug])
debugger = declare_dependency(link_with: debug_lib, dependencies: [run, host_debug])
