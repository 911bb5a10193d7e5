sweep_lib = static_library('sweep',
  'baseline.cc', 'bookmark.cc', 'db.cc', 'doublecheck.cc', 'line_coverage.cc', 'outcome.cc',
  'program_files.cc',
  'read_files.cc', 'record.cc', 'resolved_test.cc', 'shared_starts.cc', 'slurm.cc', 'variation.cc',
  kwargs: tool_code, dependencies: [store, sqlite])
sweep = declare_dependency(link_with: sweep_lib, dependencies: [store, sqlite])
