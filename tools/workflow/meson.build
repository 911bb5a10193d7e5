workflow_lib = static_library('workflow',
  'command_search.cc',
  'coverage_file.cc', 'failed_test_alone.cc', 'known_failures.cc', 'named_tests.cc', 'needed_assumptions.cc', 'needed_inputs.cc', 'pack_run.cc',
  'pause_cause.cc', 'record_fix.cc', 'replay.cc', 'replay_seeds.cc', 'report_runs.cc', 'resolved_sweep.cc', 'save.cc',
  'date_control.cc', 'saved_test.cc', 'scenario.cc', 'shareable_seed.cc', 'shrink.cc', 'single_run.cc', 'stored_run.cc',
  'suite_failures.cc', 'sweep_engine.cc', 'sweep_seeds.cc', 'sweep_steps.cc', 'sweep_subject.cc',
  kwargs: tool_code, dependencies: [web, pack, text_files])
workflow = declare_dependency(link_with: workflow_lib, dependencies: [web, pack, text_files])
