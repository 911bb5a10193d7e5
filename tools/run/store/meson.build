store_lib = static_library('store',
  'call_file.cc', 'comparison.cc', 'connections.cc', 'journal_text.cc', 'recorded.cc', 'replay_judgement.cc',
  'results.cc', 'run_record.cc', 'seed_file.cc', 'seed_paths.cc', 'store.cc', 'stored_run.cc', 'told_run.cc',
  include_directories: root, dependencies: [plot, story])
store = declare_dependency(link_with: store_lib, dependencies: [plot, story])
