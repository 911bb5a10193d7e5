cause_lib = static_library('cause',
  'answers.cc', 'blame.cc', 'cause.cc', 'contrast.cc', 'deliveries.cc', 'delivery_gap.cc', 'facts.cc',
  'faults.cc', 'numbers.cc', 'races.cc', 'remedy.cc',
  kwargs: hot_tool_code, dependencies: [run])
cause = declare_dependency(link_with: cause_lib, dependencies: [run])
