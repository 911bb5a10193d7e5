cause_lib = static_library('cause',
  'answers.cc', 'blame.cc', 'cause.cc', 'census.cc', 'contrast.cc', 'deliveries.cc', 'facts.cc', 'faults.cc', 'fields.cc',
  'links.cc', 'numbers.cc', 'races.cc', 'remedy.cc', 'trace.cc',
  include_directories: root, dependencies: [run])
cause = declare_dependency(link_with: cause_lib, dependencies: [run])
