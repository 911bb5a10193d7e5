search_lib = static_library('search',
  'aim.cc', 'bisector.cc', 'chance.cc', 'changes.cc', 'delta_debugging.cc', 'inquiry.cc', 'pauses.cc', 'refusals.cc', 'shrinker.cc', 'story.cc', 'trials.cc', 'zoo_table.cc',
  include_directories: root, dependencies: [sweep])
search = declare_dependency(link_with: search_lib, dependencies: [sweep])
