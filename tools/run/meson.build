run_lib = static_library('run',
  'causes.cc', 'command_hints.cc', 'compose_options.cc', 'config.cc', 'container_json.cc', 'containers.cc', 'environment.cc', 'cores.cc', 'existing_test.cc', 'expectation.cc', 'fault_file.cc', 'interpreter.cc', 'node_command.cc', 'run.cc', 'run_files.cc',
  'hints.cc', 'run_options.cc', 'date.cc', 'secrets.cc', 'seed_range.cc', 'shell_command.cc', 'stack.cc',
  'summary.cc', 'user_command.cc', 'worker_pool.cc',
  include_directories: root, dependencies: [tools_base, sim, host, services, compose, images, words])
run = declare_dependency(link_with: run_lib, dependencies: [tools_base, sim, host, services, compose, images, words])
