run_lib = static_library('run',
  'check_result.cc', 'compose_options.cc', 'config.cc', 'config_check.cc', 'config_json.cc', 'container_json.cc',
  'containers.cc', 'cores.cc', 'date.cc', 'environment.cc', 'existing_test.cc', 'expectation.cc', 'fault_file.cc', 'fault_schedule.cc',
  'interpreter.cc', 'node_command.cc', 'node_config.cc', 'node_json.cc', 'run.cc', 'run_files.cc', 'run_options.cc',
  'secrets.cc', 'seed_range.cc', 'shell_command.cc', 'stack.cc', 'summary.cc', 'user_command.cc', 'worker_pool.cc',
  'fault_request.cc', 'old_version.cc', 'serve.cc', 'upgrade.cc', 'workload_program.cc',
  'run_host.cc', 'start_log.cc',
  include_directories: root, dependencies: [tools_base, sim, host, services, compose, images, trace])
run = declare_dependency(link_with: run_lib, dependencies: [tools_base, sim, host, services, compose, images, trace])
