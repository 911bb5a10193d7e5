search_lib = static_library('search',
  'aim.cc', 'bisector.cc', 'chance.cc', 'changes.cc', 'delta_debugging.cc', 'fault_sizes.cc', 'inquiry.cc',
  'nearby.cc', 'pauses.cc', 'shrinker.cc', 'source_text.cc', 'trials.cc', 'zoo_table.cc',
  kwargs: tool_code, dependencies: [cause, sweep])
search = declare_dependency(link_with: search_lib, dependencies: [cause, sweep])
