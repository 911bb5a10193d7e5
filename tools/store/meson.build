store_lib = static_library('store',
  'call_file.cc', 'origin.cc', 'private_variables.cc', 'recorded.cc', 'requests_file.cc', 'run_record.cc', 'saved_failure.cc',
  'seed_file.cc', 'seed_paths.cc', 'store.cc', 'store_size.cc',
  'committed_files.cc', 'json_lines.cc', 'migrate.cc', 'seed_directory.cc', 'seed_inputs.cc',
  kwargs: tool_code, dependencies: [resolve, libcrypto])
store = declare_dependency(link_with: store_lib, dependencies: [resolve])
