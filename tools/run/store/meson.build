store_lib = static_library('store',
  'call_file.cc', 'origin.cc', 'recorded.cc', 'requests_file.cc', 'run_record.cc', 'saved_pauses.cc', 'seed_file.cc',
  'seed_paths.cc', 'store.cc',
  override_options: cold_code,
  include_directories: root, dependencies: [resolve])
store = declare_dependency(link_with: store_lib, dependencies: [resolve])
