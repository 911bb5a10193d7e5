resolve_lib = static_library('resolve',
  'claim.cc', 'compose_options.cc', 'environment.cc', 'existing_test.cc', 'interpreter.cc', 'node_command.cc',
  'node_limit.cc', 'old_version.cc', 'printed_command.cc', 'provenance.cc', 'run_options.cc', 'serve_options.cc',
  'shell_command.cc', 'stack.cc', 'test_spec.cc', 'upgrade_options.cc',
  'user_command.cc', 'workload_options.cc',
  kwargs: tool_code, dependencies: [run])
resolve = declare_dependency(link_with: resolve_lib, dependencies: [run])
