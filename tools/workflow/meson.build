workflow_lib = static_library('workflow',
  'coverage_file.cc', 'failed_test_alone.cc', 'needed_inputs.cc', 'report_runs.cc', 'scenario.cc', 'shareable_seed.cc',
  'stored_run.cc', 'suite_failures.cc', 'sweep_engine.cc', 'sweep_subject.cc', 'why_late.cc',
  kwargs: tool_code, dependencies: [web, pack, text_files])
workflow = declare_dependency(link_with: workflow_lib, dependencies: [web, pack, text_files])
