run_lib = static_library('run',
  'assumption.cc', 'check_result.cc', 'config.cc', 'config_check.cc', 'config_fields.cc', 'config_json.cc', 'container_json.cc',
  'certificate_date.cc', 'containers.cc', 'cores.cc', 'crash.cc', 'date.cc', 'delay_tape.cc', 'docker_run.cc', 'error_watch.cc', 'event_scope.cc', 'expectation.cc', 'expected_exits.cc', 'failed_tests.cc', 'fault_file.cc', 'fault_request.cc', 'fault_schedule.cc',
  'expected_reports.cc', 'failure.cc', 'figures.cc', 'first_problem.cc',
  'node_config.cc', 'node_json.cc', 'obligation.cc', 'pack_root.cc', 'properties.cc', 'run.cc', 'simulation_options.cc', 'run_coverage.cc', 'run_events.cc', 'run_files.cc', 'run_host.cc', 'run_mask.cc', 'run_obligations.cc', 'run_script.cc', 'script_json.cc', 'secrets.cc', 'seed_range.cc', 'serve.cc', 'service_setup.cc',
  'start_crash.cc',
  'start_log.cc', 'standard_faults.cc', 'summary.cc', 'thread_schedule.cc', 'upgrade.cc', 'worker_pool.cc', 'workload_program.cc',
  kwargs: tool_code, dependencies: [tools_base, sim, host, services, compose, images, engine, trace])
run = declare_dependency(link_with: run_lib, dependencies: [tools_base, sim, host, services, compose, images, engine, trace])
