explain_lib = static_library('explain',
  'command_hints.cc', 'comparison.cc', 'connection_table.cc', 'describe.cc', 'hints.cc', 'journal_text.cc',
  'digest_comparison.cc', 'request_table.cc', 'results.cc', 'search_text.cc', 'suite_report.cc', 'sweep_coverage.cc',
  'sweep_exercise.cc', 'sweep_figures.cc', 'trials_text.cc', 'sweep_labels.cc', 'sweep_report.cc', 'told_run.cc', 'variant_text.cc',
  kwargs: tool_code, dependencies: [variants, story])
explain = declare_dependency(link_with: explain_lib, dependencies: [variants, story])
