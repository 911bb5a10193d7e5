search_lib = static_library('search',
  'aim.cc', 'bisector.cc', 'chance.cc', 'changes.cc', 'delta_debugging.cc', 'fault_sizes.cc', 'inquiry.cc',
  'nearby.cc', 'pauses.cc', 'shrinker.cc', 'source_text.cc', 'trials.cc', 'zoo_table.cc',
  override_options: cold_code,
  include_directories: root, dependencies: [cause, sweep])
search = declare_dependency(link_with: search_lib, dependencies: [cause, sweep])
