search_lib = static_library('search',
  'aim.cc', 'bisector.cc', 'chance.cc', 'command_seeds.cc', 'changes.cc', 'decision_passes.cc', 'failure_gate.cc', 'listing_run.cc', 'fault_passes.cc',
  'fault_sizes.cc', 'inquiry.cc', 'minimize.cc', 'operation_passes.cc', 'pause_passes.cc', 'pauses.cc',
  'shrinker.cc', 'source_text.cc', 'trial.cc', 'trials.cc', 'zoo_table.cc',
  kwargs: tool_code, dependencies: [cause, sweep])
search = declare_dependency(link_with: search_lib, dependencies: [cause, sweep])
