search_lib = static_library('search',
  'aim.cc', 'argument_pass.cc', 'bisector.cc', 'changes.cc', 'command_seeds.cc', 'decision_passes.cc',
  'failure_gate.cc', 'failure_rates.cc', 'failure_sorter.cc', 'fault_passes.cc', 'fault_sizes.cc', 'fault_window.cc', 'item_bounds.cc', 'removals.cc',
  'listing_run.cc', 'minimize.cc', 'node_map.cc',
  'node_passes.cc', 'machine_passes.cc', 'pause_passes.cc', 'pauses.cc', 'removal_passes.cc', 'scenario_passes.cc', 'serial_passes.cc', 'shrinker.cc',
  'source_text.cc', 'start_cache.cc', 'steps.cc', 'time_passes.cc', 'trial.cc', 'trials.cc',
  kwargs: tool_code, dependencies: [cause, sweep])
search = declare_dependency(link_with: search_lib, dependencies: [cause, sweep])
