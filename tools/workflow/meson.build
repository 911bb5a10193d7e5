workflow_lib = static_library('workflow',
  'coverage_file.cc', 'failed_test_alone.cc', 'needed_inputs.cc', 'pause_cause.cc', 'report_runs.cc', 'save.cc',
  'scenario.cc', 'shareable_seed.cc', 'shrink.cc', 'stored_run.cc', 'suite_failures.cc', 'sweep_engine.cc',
  'sweep_subject.cc',
  kwargs: tool_code, dependencies: [web, pack, text_files])
workflow = declare_dependency(link_with: workflow_lib, dependencies: [web, pack, text_files])
