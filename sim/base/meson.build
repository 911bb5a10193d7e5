base_lib = static_library('base',
  'atom.cc', 'check.cc', 'child_process.cc', 'copy_file.cc', 'colors.cc', 'concat.cc', 'digest.cc', 'file.cc', 'float64.cc', 'hex.cc',
  'input_watch.cc', 'mounts.cc', 'json.cc', 'json_parse.cc', 'json_values.cc', 'owned_directory.cc', 'probe.cc', 'project.cc', 'rng.cc',
  'shared_table.cc', 'spelling.cc', 'text_file.cc', 'time.cc', 'user_cache.cc', 'utf8.cc',
  kwargs: hot_code, dependencies: [threads, absl, simdjson, xxhash],
  implicit_include_directories: false)  # time.h here must not stand in for the system's
base = declare_dependency(link_with: base_lib, include_directories: root,
  dependencies: [threads, absl])
