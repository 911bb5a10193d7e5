# The host itself compiles stacks.cc and standing.cc.
host_debug_lib = static_library('host_debug',
  'execution.cc', 'file_accesses.cc', 'navigator.cc', 'process_view.cc', 'survey.cc', 'trail.cc',
  kwargs: cold_code, dependencies: [host])
host_debug = declare_dependency(link_with: host_debug_lib, dependencies: [host])
